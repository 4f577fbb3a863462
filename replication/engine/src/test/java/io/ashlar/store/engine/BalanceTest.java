package io.ashlar.store.engine;

import static io.ashlar.store.engine.PoolFixture.SHARD_BLOCKS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.model.Blocks;
import io.ashlar.model.VolumeId;
import io.ashlar.store.BalancePlan;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.StoreEngine.Space;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Test;

/** Disks of 24 segments hold about three shards each. */
class BalanceTest {
  private static final long SECOND = 1_000_000_000L;
  private static final int RUN = 16;
  private static final long RATE = 1 << 20;

  private final List<String> events = new ArrayList<>();
  private PoolFixture its;

  private ReplicaStore filled(long seed, int segments, int shards) {
    its = new PoolFixture(seed, 1, segments).open();
    ReplicaStore replica = its.create("a");
    fill(replica, 0, shards * SHARD_BLOCKS);
    return replica;
  }

  private void fill(ReplicaStore replica, int first, int blocks) {
    for (int block = first; block < first + blocks; block += RUN) {
      assertThat(write(replica, block, 10)).as("block %s", block).isEqualTo(Result.OK);
    }
  }

  private Result write(ReplicaStore replica, int block, long version) {
    long[] versions = new long[RUN];
    Arrays.fill(versions, version);
    return its.on.write(replica, block, versions);
  }

  private void addDisk() {
    StoreFixture.Waiter added = its.on.new Waiter();
    its.add(added);
    assertThat(added.await()).isEqualTo(Result.OK);
  }

  private void balance() {
    its.pool.balance(BalancePlan.atMost(RATE), its.on.events::now, events::add);
  }

  private long id(int disk) {
    return its.pool.stores().get(disk).identity().diskId();
  }

  private double freeShare(int disk) {
    Space space = its.pool.stores().get(disk).space();
    return (double) space.freeBytes() / space.totalBytes();
  }

  private long count(String event) {
    return events.stream().filter(it -> it.startsWith("event=" + event + " ")).count();
  }

  private void await(String event) {
    long before = count(event);
    long end = its.on.events.now() + 60 * SECOND;
    while (count(event) == before) {
      assertThat(its.on.events.now()).as("no %s in %s", event, events).isLessThan(end);
      its.on.step();
    }
  }

  private void requireContent(ReplicaStore replica, int blocks) {
    for (int block = 0; block < blocks; block += RUN) {
      BlockRun run = its.on.read(replica, block, RUN);
      assertThat(run.kinds()).containsOnly(BlockKind.DATA);
      assertThat(run.versions()).containsOnly(10);
    }
  }

  @Test
  void newDisksTakeTheirShareAndThenNothingMoves() {
    ReplicaStore replica = filled(1, 60, 9);
    addDisk();
    addDisk();
    balance();
    its.on.pass(600 * SECOND);

    assertThat(List.of(0, 1, 2)).allMatch(disk -> its.pool.shardsOn(id(disk)) == 3);
    assertThat(count("shard_move_started")).isEqualTo(6);
    assertThat(its.pool.stores().getFirst().counters().balancedBytes())
        .isEqualTo(6L * SHARD_BLOCKS * Blocks.BLOCK_BYTES);
    requireContent(replica, 9 * SHARD_BLOCKS);
  }

  @Test
  void aShardStaysIfItsMoveWouldOnlyShiftTheImbalance() {
    filled(1, 24, 1);
    addDisk();
    balance();
    its.on.pass(600 * SECOND);
    assertThat(events).isEmpty();
  }

  @Test
  void nothingMovesAtRateZero() {
    filled(1, 60, 6);
    addDisk();
    its.pool.balance(BalancePlan.OFF, its.on.events::now, events::add);
    its.on.pass(60 * SECOND);
    assertThat(its.pool.shardsOn(id(1))).isZero();
  }

  private long nanosOfAMove() {
    await("shard_move_started");
    long start = its.on.events.now();
    await("shard_moved");
    return its.on.events.now() - start;
  }

  @Test
  void movesAreThrottledUnlessTheDiskIsNearlyFull() {
    long atRate = SHARD_BLOCKS * Blocks.BLOCK_BYTES * SECOND / RATE;
    filled(1, 60, 4);
    addDisk();
    balance();
    assertThat(nanosOfAMove()).isGreaterThanOrEqualTo(atRate);

    ReplicaStore replica = filled(1, 24, 3);
    for (int block = 3 * SHARD_BLOCKS; write(replica, block, 10) == Result.OK; block += RUN) {}
    addDisk();
    balance();
    assertThat(nanosOfAMove()).isLessThan(atRate / 5);
  }

  /** As after mkfs, all shards are placed before they hold data, and before the disk is added. */
  @Test
  void noWriteFailsWhileAnotherDiskHasSpace() {
    ReplicaStore replica = filled(1, 40, 0);
    its.writeShards(replica, 10, 1);
    addDisk();
    balance();
    for (int block = 0; block < 10 * SHARD_BLOCKS; block += RUN) {
      assertThat(write(replica, block, 100))
          .as("block %s after %s", block, events)
          .isEqualTo(Result.OK);
      its.on.pass(SECOND / 4);
    }
    assertThat(replica.storedBytes())
        .isGreaterThan(its.pool.stores().getFirst().space().totalBytes());
  }

  @Test
  void aReplicaCreatedWhileTheTargetWasFullMovesThere() {
    its = new PoolFixture(1, 2, 24).open();
    its.pool.drains(id(0));
    ReplicaStore dense = its.create("dense");
    for (int block = 0; its.on.write(dense, block, 10) == Result.OK; block++) {}
    its.pool.stays(id(0));
    ReplicaStore replica = its.create("a");
    assertThat(its.pool.stores().getLast().replica(new VolumeId("a"))).isEmpty();
    fill(replica, 0, 2 * SHARD_BLOCKS);
    its.pool.delete(new VolumeId("dense"), _ -> {});
    balance();
    await("shard_moved");
    requireContent(replica, 2 * SHARD_BLOCKS);
  }

  @Test
  void aMoveEndsRatherThanFillItsTarget() {
    ReplicaStore replica = filled(1, 24, 2);
    addDisk();
    ReplicaStore other = its.create("other");
    balance();
    await("shard_move_started");
    fill(other, 0, SHARD_BLOCKS);
    fill(other, SHARD_BLOCKS, RUN);
    assertThat(its.diskOf(other, 0)).isEqualTo(1);
    its.on.pass(3 * SECOND);

    assertThat(events.get(1)).contains("shard_move_aborted", "reason=space");
    assertThat(its.diskOf(replica, 0) + its.diskOf(replica, SHARD_BLOCKS)).isZero();
    assertThat(freeShare(1)).isGreaterThan(freeShare(0));
  }

  @Test
  void aBlockThatIsUnreadableForAWhileIsNotLost() {
    ReplicaStore replica = filled(1, 24, 2);
    addDisk();
    for (int shard = 0; shard < 2; shard++) {
      long offset = StoreProbe.offset(replica, (long) shard * SHARD_BLOCKS + 70).orElseThrow();
      its.disks.getFirst().badSectors(offset, Blocks.BLOCK_BYTES);
    }
    balance();
    its.on.pass(100 * SECOND);
    assertThat(replica.corruptBlocks()).as("reported for repair").hasSize(2);
    assertThat(count("shard_move_started")).as("with a backoff").isBetween(2L, 12L);

    its.disks.getFirst().heal();
    requireContent(replica, 2 * SHARD_BLOCKS);
    its.on.pass(300 * SECOND);
    assertThat(its.pool.shardsOn(id(1))).isOne();
    requireContent(replica, 2 * SHARD_BLOCKS);
  }

  @Test
  void aDrainOfTheTargetEndsTheMove() {
    ReplicaStore replica = filled(1, 60, 4);
    addDisk();
    balance();
    await("shard_move_started");
    assertThat(its.pool.balancingTo(id(0))).contains(id(1));
    StoreFixture.Waiter drained = its.on.new Waiter();
    its.pool.drain(id(1), drained);
    assertThat(drained.await()).isEqualTo(Result.OK);
    its.on.pass(60 * SECOND);

    assertThat(count("shard_moved")).isZero();
    assertThat(its.pool.stores().getLast().space().liveBytes()).isZero();
    requireContent(replica, 4 * SHARD_BLOCKS);
  }

  /** The controller purges the trash and moves replicas by these figures. */
  @Test
  void aMovingShardCountsOnce() {
    ReplicaStore replica = filled(1, 24, 2);
    addDisk();
    long free = its.pool.space().freeBytes();
    long stored = replica.storedBytes();
    balance();
    while (count("shard_moved") == 0) {
      its.on.pass(SECOND / 20);
      assertThat(replica.mappedBlocks()).isEqualTo(2 * SHARD_BLOCKS);
      assertThat(replica.storedBytes()).isEqualTo(stored);
      assertThat(its.pool.space().freeBytes()).isCloseTo(free, Percentage.withPercentage(3));
    }
  }

  @Test
  void aShardThatHasMovedIsNotDroppedAgainAtEveryStart() throws IOException {
    filled(1, 24, 2);
    addDisk();
    balance();
    await("shard_moved");
    its.on.sync(its.replica("a"));
    its.crash();
    its.open().reopen();
    its.crash();
    assertThat(its.begin(its.mediums).replica("a").isSettled()).isTrue();
  }

  @Test
  void aKillOrPowerLossAtAnyStepLosesNothing() {
    boolean finished = false;
    for (int steps = 0; !finished; steps += 2) {
      events.clear();
      ReplicaStore replica = filled(steps, 24, 2);
      addDisk();
      its.on.sync(replica);
      balance();
      await("shard_move_started");
      for (int i = 0; i < steps; i++) {
        its.on.step();
      }
      finished = count("shard_moved") > 0;
      if (steps % 4 == 0) {
        its.losePower();
      } else {
        its.crash();
      }

      its.open();
      requireContent(its.replica("a"), 2 * SHARD_BLOCKS);
      balance();
      its.on.pass(10 * SECOND);
      assertThat(its.pool.shardsOn(id(1))).isOne();
      assertThat(its.replica("a").mappedBlocks()).isEqualTo(2 * SHARD_BLOCKS);
      requireContent(its.replica("a"), 2 * SHARD_BLOCKS);
    }
  }
}
