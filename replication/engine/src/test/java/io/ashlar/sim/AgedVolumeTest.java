package io.ashlar.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A volume near the bounds of its counters. */
final class AgedVolumeTest {
  @Test
  @Tag("slow")
  void itKeepsItsDataAndSnapshotsThroughAllFaults() {
    long snapshots = 0;
    for (int seed = 0; seed < 4; seed++) {
      snapshots += new SimCluster(Workload.AGED.seed(seed), false).run().snapshots;
    }
    assertThat(snapshots).isGreaterThan(3);
  }
}
