package io.ashlar.controller.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.internal.operation.Operation;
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
  void everyKindOfOperationHasAVerb() {
    assertThat(Stream.of(Verb.values()).flatMap(it -> it.starts().stream()))
        .containsOnly(Operation.Kind.values());
  }
}
