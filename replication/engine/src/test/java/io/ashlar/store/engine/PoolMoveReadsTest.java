package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockKind;
import io.ashlar.model.Blocks;
import io.ashlar.sim.SimRng;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What is asked while a disk is emptied is answered right, however long the disk takes for it. */
class PoolMoveReadsTest {
  private static final int EXTENTS = 64;
  private static final int FIRST_VERSION = 1000;
  private static final int SLOW_NANOS = 60_000_000;

  private final SimRng rng = new SimRng(3);
  private PoolFixture fixture;
  private ReplicaStore replica;
  private int from;

  /** More extents than the cache of the map has room for, one block in each. */
  private List<Result> beginDrain(long seed) {
    fixture = new PoolFixture(seed, 2, 60).open();
    replica = fixture.create("v");
    for (int extent = 0; extent < EXTENTS; extent++) {
      fixture.on.write(replica, (long) extent * Blocks.EXTENT_BLOCKS, FIRST_VERSION + extent);
    }
    fixture.reopen();
    replica = fixture.replica("v");
    from = fixture.diskOf(replica, 0);
    List<Result> drained = new ArrayList<>();
    fixture.pool.drain(fixture.pool.stores().get(from).identity().diskId(), drained::add);
    return drained;
  }

  private void steps(int count) {
    for (int i = 0; i < count; i++) {
      fixture.on.step();
    }
  }

  @Test
  void readsFindWhatMovedAwayMeanwhile() {
    for (int seed = 1; seed <= 4; seed++) {
      List<Result> drained = beginDrain(seed);
      while (drained.isEmpty()) {
        int extent = rng.nextInt(EXTENTS);
        boolean stalls = rng.oneIn(3); // one read that the disk has trouble with
        fixture.disks.get(from).latency(20_000, stalls ? SLOW_NANOS : 200_000);
        replica.read(
            (long) extent * Blocks.EXTENT_BLOCKS,
            1,
            (result, run) -> {
              assertThat(result).isEqualTo(Result.OK);
              assertThat(run.kinds()[0]).as("extent %s", extent).isEqualTo(BlockKind.DATA);
              assertThat(run.versions()[0]).isEqualTo(FIRST_VERSION + extent);
              run.release();
            });
        fixture.disks.get(from).latency(20_000, 200_000);
        steps(1 + rng.nextInt(2));
      }
      fixture.on.settle();
    }
  }

  @Test
  void tailsHaveWhatMovesMeanwhile() {
    List<Result> drained = beginDrain(1);
    while (drained.isEmpty()) {
      replica.above(0, (result, tail) -> assertThat(tail).hasSize(EXTENTS));
      steps(20 + rng.nextInt(30));
    }
    fixture.on.settle();
  }

  /** A flush that waits for a disk without shards has no other way to hear of its end. */
  @Test
  void whoWaitsForADiskWithoutShardsIsTold() {
    fixture = new PoolFixture(1, 2, 60).open();
    replica = fixture.create("v");
    fixture.on.write(replica, 0, FIRST_VERSION);
    List<String> told = new ArrayList<>();
    fixture.pool.listen(volume -> told.add(volume.value()));
    fixture.disks.get(1 - fixture.diskOf(replica, 0)).breakDown();
    assertThat(fixture.on.sync(replica)).isEqualTo(Result.GONE);
    fixture.on.settle();
    assertThat(told).containsExactly("v");
    assertThat(replica.isComplete()).isTrue();
  }
}
