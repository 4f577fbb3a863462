package io.ashlar.controller.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.status.operation.Operation;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ClusterSimTest {
  @Test
  void aSeedPassesAndRepeatsExactly() {
    World first = ClusterSimMain.run(1, Preset.PLACEMENT);
    World second = ClusterSimMain.run(1, Preset.PLACEMENT);
    assertThat(first.counters.get("days")).isGreaterThan(30);
    assertThat(second.counters).isEqualTo(first.counters);
    assertThat(second.store.writes).isEqualTo(first.store.writes);
  }

  @Test
  void aHundredConsecutiveSeedsAimAtEveryPairOfStageAndFault() {
    assertThat(Coverage.SEEDS).isLessThanOrEqualTo(100);
    for (long first : List.of(1L, 123_456L)) {
      assertThat(
              LongStream.range(first, first + Coverage.SEEDS)
                  .mapToObj(Coverage::pairsOf)
                  .flatMap(List::stream)
                  .distinct())
          .hasSize(Coverage.PAIRS);
    }
  }

  @Test
  void everyKindOfOperationHasAVerb() {
    assertThat(Stream.of(Verb.values()).flatMap(it -> it.starts().stream()))
        .containsOnly(Operation.Kind.values());
  }
}
