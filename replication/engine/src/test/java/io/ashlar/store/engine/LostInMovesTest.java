package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockKind;
import io.ashlar.model.Address;
import io.ashlar.model.Snapshot;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.pool.PoolReplica;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Blocks of which nobody knows what they held leave a disk with the rest, and are known for it. */
class LostInMovesTest {
  private static final Snapshot SNAPSHOT = new Snapshot(1, 100);
  private static final int STEPS_MAX = 50_000;

  private PoolFixture its;

  /** Block 5 is lost with all that its leaf told of; 6 is written anew. */
  private ReplicaStore damaged() {
    its = new PoolFixture(1, 2, 60).open();
    ReplicaStore replica = its.create("a");
    its.on.write(replica, 5, 50);
    its.on.keepSnapshots(replica, List.of(SNAPSHOT));
    its.pool.stores().forEach(LogStore::checkpoint);
    its.on.settle();
    int disk = its.diskOf(replica, 5);
    LogReplica part = ((PoolReplica) replica).partOf(5);
    long leaf = StoreProbe.leafOffset(part, 5).orElseThrow();
    its.reopen();
    its.mediums.get(disk).flipBit(leaf + 40, 0);
    its.on.write(its.replica("a"), 6, 150);
    return its.replica("a");
  }

  private void drain(int disk) {
    List<Result> drained = new ArrayList<>();
    its.pool.drain(its.pool.stores().get(disk).identity().diskId(), drained::add);
    for (int i = 0; i < STEPS_MAX && drained.isEmpty() && its.on.step(); i++) {}
    assertThat(drained).containsExactly(Result.OK);
  }

  private void check(ReplicaStore replica) {
    assertThat(its.on.read(replica, 5, 2).kinds())
        .containsExactly(BlockKind.CORRUPT, BlockKind.DATA);
    assertThat(its.on.read(replica, 5, 2).versions()).containsExactly(0, 150);
    for (int block = 5; block < 7; block++) {
      assertThat(its.on.read(replica, Address.of(SNAPSHOT.number(), block), 1).kinds())
          .containsExactly(BlockKind.CORRUPT);
    }
  }

  @Test
  void theyLeaveTheDisk() {
    ReplicaStore replica = damaged();
    check(replica);
    drain(its.diskOf(replica, 5));
    check(replica);
    its.crash();
    its.open();
    check(its.replica("a"));
  }

  /** As on the disk where they were lost. */
  @Test
  void theyCanStillBeMadeGood() {
    ReplicaStore replica = damaged();
    drain(its.diskOf(replica, 5));
    StoreFixture.Waiter repaired = its.on.new Waiter();
    replica.repair(its.on.data(replica, 5, 50), repaired);
    assertThat(repaired.await()).isEqualTo(Result.OK);
    assertThat(its.on.read(replica, 5, 1).versions()).containsExactly(50);
  }

  /** There is nothing to repair, and whoever asks has to hear of it. */
  @Test
  void aSnapshotMayBeRepairedWhereNothingWasEverWritten() {
    its = new PoolFixture(1, 2, 60).open();
    ReplicaStore replica = its.create("a");
    its.on.keepSnapshots(replica, List.of(SNAPSHOT));
    StoreFixture.Waiter repaired = its.on.new Waiter();
    replica.repair(its.on.data(replica, Address.of(SNAPSHOT.number(), 5), 50), repaired);
    assertThat(repaired.await()).isEqualTo(Result.OK);
  }
}
