package io.ashlar.controller.sim;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class IdentitySimTest {
  static LongStream seeds() {
    long first = Long.getLong("sim.first", 1);
    return LongStream.range(first, first + Long.getLong("sim.seeds", 10));
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("seeds")
  void aMachineThatReturnsChangedIsExplainedAndRepaired(long seed) {
    ClusterSimMain.run(seed, Preset.IDENTITY);
  }
}
