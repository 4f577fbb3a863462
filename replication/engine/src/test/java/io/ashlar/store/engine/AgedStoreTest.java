package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Holds the counts of a small aged store. {@link AgedStoreCost} has the figures. */
final class AgedStoreTest {
  @Test
  void writesAndWalksBesideSnapshotsTakeFewRequests() throws IOException {
    AgedCell cell = new AgedCell("gib=0.25 segment=0.25 full=70 ratio=4 snapshots=24 age=0.8");
    AgedRig rig = new AgedRig(cell).age();
    long writes = rig.requests("window");
    long moved = rig.store.counters().collectedBlocks();
    rig.causes.reset();
    rig.load(writes, 0);

    assertThat(rig.store.counters().collectedBlocks() - moved).isGreaterThan(writes / 4);
    assertThat((double) rig.causes.requests() / writes).isLessThan(0.8);
    assertThat((double) rig.causes.bytes() / writes / 1024).isLessThan(45);
    for (String walk : List.of("resync", "increment", "expire")) {
      AgedWalks.Cost cost = new AgedWalks(rig).measure(walk);
      assertThat(cost.requests()).as("%s", cost).isBetween(1L, 2 * cost.needed());
    }
  }
}
