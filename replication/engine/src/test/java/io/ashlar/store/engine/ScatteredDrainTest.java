package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.model.Blocks;
import io.ashlar.sim.SimDisk;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.map.Place;
import io.ashlar.store.pool.PoolReplica;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Drains a disk with one shard whose blocks were written in random order. */
final class ScatteredDrainTest {
  private static final int BLOCKS = PoolFixture.SHARD_BLOCKS;

  private final long[] versions = new long[BLOCKS];
  private final List<Result> drained = new ArrayList<>();
  private PoolFixture fixture;
  private ReplicaStore replica;
  private int from;
  private long clock = 10;

  private SimDisk open(long seed) {
    fixture = new PoolFixture(seed, 2, 60).open();
    replica = fixture.create("v");
    for (int i = 0; i < BLOCKS; i++) {
      int block = i * 37 % BLOCKS;
      versions[block] = ++clock;
      assertThat(fixture.on.write(replica, block, clock)).isEqualTo(Result.OK);
    }
    from = fixture.diskOf(replica, 0);
    return fixture.disks.get(from);
  }

  private void beginDrain() {
    drained.clear();
    fixture.pool.drain(fixture.pool.stores().get(from).identity().diskId(), drained::add);
  }

  private BlockRun finishDrain() {
    while (drained.isEmpty()) {
      fixture.on.step();
    }
    assertThat(drained).containsExactly(Result.OK);
    assertThat(fixture.diskOf(replica, 0)).isNotEqualTo(from);
    BlockRun moved = fixture.on.read(replica, 0, BLOCKS);
    assertThat(moved.versions()).isEqualTo(versions);
    return moved;
  }

  @Test
  void itTakesOneRequestForEach128KiB() {
    SimDisk source = open(1);
    long before = source.reads();
    beginDrain();
    assertThat(finishDrain().kinds()).containsOnly(BlockKind.DATA);
    assertThat(source.reads() - before).isLessThanOrEqualTo(BLOCKS / 32);
  }

  @Test
  void anUnreadableBlockMovesAsCorruptAndATombstoneKeepsItsVersion() {
    SimDisk source = open(1);
    versions[70] = ++clock;
    replica.applyRangeIfNewer(70, 1, clock, _ -> {});
    fixture.on.settle();
    long place = ((PoolReplica) replica).partOf(5).content().map().place(5);
    source.failReads(Place.pageNumber(place) * Blocks.BLOCK_BYTES, Blocks.BLOCK_BYTES);

    beginDrain();

    BlockKind[] kinds = finishDrain().kinds();
    assertThat(kinds[5]).isEqualTo(BlockKind.CORRUPT);
    assertThat(kinds[70]).isEqualTo(BlockKind.TOMBSTONE);
    assertThat(kinds).filteredOn(kind -> kind == BlockKind.DATA).hasSize(BLOCKS - 2);
  }

  @Test
  void writesAndTrimsDuringTheCopyStay() {
    for (int seed = 1; seed <= 5; seed++) {
      open(seed);
      beginDrain();
      for (int i = 0; i < 60; i++) {
        int block = fixture.on.rng.nextInt(BLOCKS);
        versions[block] = ++clock;
        if (i % 2 == 0) {
          replica.applyRangeIfNewer(block, 1, clock, _ -> {});
        } else {
          replica.applyIfNewer(fixture.on.data(replica, block, clock), false, _ -> {});
        }
        for (int step = 0; step < 2 * seed; step++) {
          fixture.on.step();
        }
      }
      fixture.on.settle();
      finishDrain();
    }
  }
}
