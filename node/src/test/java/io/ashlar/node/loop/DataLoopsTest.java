package io.ashlar.node.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.model.VolumeId;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class DataLoopsTest {
  @ParameterizedTest
  @CsvSource({"auto,1,1", "auto,2,1", "auto,4,2", "auto,16,8", "auto,64,16", "16,2,16"})
  void theCountFollowsTheCpusUnlessItIsSet(String flag, int cpus, int loops) {
    assertThat(Scheduling.parseLoops(flag, cpus)).isEqualTo(loops);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "0", "-1", "17", "many", "99999999999"})
  void rejectsOtherCounts(String flag) {
    assertThatThrownBy(() -> Scheduling.parseLoops(flag, 2)).hasMessageContaining("1 to 16");
  }

  @Test
  void aVolumeKeepsItsLoopInEveryComponentAndQueriesAssignNone() {
    PerLoop<Integer> numbers = PerLoop.of(List.of(0, 1, 2));
    PerLoop<String> names = numbers.map(it -> "loop" + it);

    assertThat(names.lookUp(new VolumeId("vol-c"))).isEqualTo("loop0");
    assertThat(
            Stream.of("a", "b", "a", "c", "d").map(it -> numbers.assign(new VolumeId("vol-" + it))))
        .containsExactly(0, 1, 0, 2, 0);
    assertThat(names.lookUp(new VolumeId("vol-c"))).isEqualTo("loop2");
  }
}
