package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.model.Address;
import io.ashlar.model.Snapshot;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Situations that the random pool workloads reach only once in hundreds of seeds. */
final class PoolOrderingTest {
  private static final long MILLISECOND = 1_000_000;

  /** In the second extent of the first shard. */
  private static final int BLOCK = 64;

  private PoolFixture its;
  private ReplicaStore replica;
  private int source;

  private void writeOneBlock(long seed) {
    its = new PoolFixture(seed, 2, 40).open();
    replica = its.create("a");
    assertThat(its.on.write(replica, BLOCK, 10)).isEqualTo(Result.OK);
    assertThat(its.on.sync(replica)).isEqualTo(Result.OK);
    its.on.settle();
    source = its.diskOf(replica, BLOCK);
  }

  private void drainSource() {
    its.pool.drain(its.pool.stores().get(source).identity().diskId(), result -> {});
  }

  @Test
  void aPowerLossBeforeTheTargetHasSyncedLeavesOneIntactCopy() {
    for (int seed = 0; seed < 12; seed++) {
      writeOneBlock(seed);
      its.disks.get(1 - source).delaySyncs(20 * MILLISECOND);
      drainSource();
      its.on.pass(10 * MILLISECOND);
      its.losePower();

      replica = its.open().replica("a");
      assertThat(its.on.read(replica, BLOCK, 1).versions()).containsExactly(10);
      assertThat(replica.mappedBlocks()).isEqualTo(1);
    }
  }

  @Test
  void aSnapshotKeepsABlockThatIsOverwrittenOnTheTargetFirst() {
    writeOneBlock(1);
    its.on.trim(replica, 0, 1, 11); // the copy starts with an extent that needs no read
    its.on.keepSnapshots(replica, List.of(new Snapshot(1, 11)));
    its.on.settle();

    drainSource();
    its.disks.get(source).slow(1000);
    replica.applyIfNewer(its.on.data(replica, BLOCK, 20), false, result -> {});
    its.on.pass(1);
    its.disks.get(source).slow(1);
    its.on.settle();

    assertThat(its.diskOf(replica, BLOCK)).isNotEqualTo(source);
    assertThat(its.on.read(replica, Address.of(1, BLOCK), 1).versions()).containsExactly(10);
  }

  @Test
  void aSyncFailsWithoutTheDiskOfAShard() {
    writeOneBlock(1);
    its.breakDisk(source);
    assertThat(its.on.sync(replica)).isEqualTo(Result.GONE);
  }

  @Test
  void aResyncKeepsAnIntactBlockThatItsSourceHasLost() {
    writeOneBlock(1);
    BlockRun lost =
        its.on.run(replica, BLOCK, new BlockKind[] {BlockKind.CORRUPT}, new long[] {10});
    assertThat(its.on.replace(replica, lost, Long.MAX_VALUE)).isEqualTo(Result.OK);
    assertThat(its.on.read(replica, BLOCK, 1).kinds()).containsExactly(BlockKind.DATA);
  }
}
