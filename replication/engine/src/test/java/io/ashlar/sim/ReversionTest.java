package io.ashlar.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Machines that return from images. */
final class ReversionTest {
  @Test
  @Tag("slow")
  void machinesAreRestoredAmidFaults() {
    SimSummary all = new SimSummary();
    LongStream.range(0, 10)
        .mapToObj(seed -> new SimCluster(Workload.REVERSIONS.seed(seed), false).run())
        .forEach(all::add);
    assertThat(all.reversions).isPositive();
    assertThat(all.promotions).isPositive();
  }
}
