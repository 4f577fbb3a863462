package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.Version;
import io.ashlar.store.ReplicaStore;
import org.junit.jupiter.api.Test;

/** What a deleted replica held is let go of by and by, with little in memory at a time. */
final class DeletionTest {
  private static final int MIDS = 40;
  private static final int LEAVES_A_MID = 256;
  private static final int BLOCKS_A_LEAF = 64;

  private final StoreFixture fixture = new StoreFixture(1, 4_000).format();

  /**
   * One block in each leaf: of a volume of a terabyte all leaves together would fill the memory.
   */
  @Test
  void leavesAreLetGoOfBeforeTheNextNodeAboveThemIsRead() {
    ReplicaStore replica = fixture.open().create("v");
    long version = Version.of(3, 1);
    for (int leaf = 0; leaf < MIDS * LEAVES_A_MID; leaf++) {
      assertThat(fixture.write(replica, (long) leaf * BLOCKS_A_LEAF, version++))
          .isEqualTo(ReplicaStore.Result.OK);
    }
    fixture.store.checkpoint();
    fixture.settle();
    int[] most = {0};
    fixture.store.delete(
        replica.meta().volume(), result -> assertThat(result).isEqualTo(ReplicaStore.Result.OK));
    while (fixture.step()) {
      most[0] = Math.max(most[0], fixture.store.deadNodes());
    }
    // Those that are in memory are let go of one by one.
    assertThat(most[0]).isBetween(MIDS / 2, MIDS * LEAVES_A_MID / 4);
    assertThat(fixture.store.deadNodes()).isZero();
  }
}
