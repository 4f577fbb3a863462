package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sim.SimDisk;
import io.ashlar.store.ReplicaStore;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A replica syncs the disks that it has written to, and no others (I35). */
final class PoolSyncTest {
  private static final int DISKS = 8;
  private final PoolFixture fixture = new PoolFixture(1, DISKS, 24).open();
  private final StoreFixture on = fixture.on;
  private final ReplicaStore replica = onAllDisks("v");

  private ReplicaStore onAllDisks(String volume) {
    ReplicaStore created = fixture.create(volume);
    fixture.writeShards(created, DISKS, 1);
    on.sync(created);
    on.settle();
    return created;
  }

  private long syncs() {
    return fixture.disks.stream().mapToLong(SimDisk::syncs).sum();
  }

  private long syncsOfAFlush() {
    long before = syncs();
    assertThat(on.sync(replica)).isEqualTo(ReplicaStore.Result.OK);
    return syncs() - before;
  }

  @Test
  void aCommitSyncsOneDiskWhileANeighbourWritesToAll() {
    fixture.writeShards(onAllDisks("neighbour"), DISKS, 100);
    on.write(replica, 0, 100);
    assertThat(syncsOfAFlush()).isOne();
    assertThat(syncsOfAFlush()).isZero();
    fixture.losePower();
    assertThat(on.read(fixture.open().replica("v"), 0, 1).versions()).containsExactly(100);
  }

  @Test
  void aTrimNeedsASync() {
    on.trim(replica, 0, 1, 100);
    assertThat(syncsOfAFlush()).isOne();
  }

  private StoreFixture.Waiter slowSync() {
    on.write(replica, 0, 100);
    fixture.disks.forEach(disk -> disk.delaySyncs(50_000_000));
    StoreFixture.Waiter running = on.new Waiter();
    replica.sync(running);
    return running;
  }

  @Test
  void aWriteDuringASyncNeedsAnother() {
    StoreFixture.Waiter running = slowSync();
    on.write(replica, 0, 101);
    running.await();
    assertThat(syncsOfAFlush()).isOne();
  }

  @Test
  void aSyncJoinsOnlyOneThatCoversItsWrites() {
    long before = syncs();
    var _ = slowSync();
    on.sync(replica);
    assertThat(syncs() - before).isOne();
    StoreFixture.Waiter running = on.new Waiter();
    on.write(replica, 0, 101);
    replica.sync(running);
    on.write(replica, 0, 102);
    on.sync(replica);
    assertThat(syncs() - before).isEqualTo(3);
  }

  @Test
  void aFlushDoesNotOvertakeTheSyncThatCoversIt() {
    StoreFixture.Waiter running = slowSync();
    on.sync(replica);
    assertThat(running.isDone()).isTrue();
  }

  @Test
  void unwrittenDisksRecordTheProgressOfAllReplicasTogether() {
    List<ReplicaStore> all = List.of(replica, onAllDisks("w"), onAllDisks("x"));
    all.forEach(each -> each.vouch(_ -> {}));
    on.settle();
    long before = syncs();
    for (ReplicaStore each : all) {
      each.noteProgress(DISKS, DISKS);
      each.vouch(_ -> {});
      on.pass(1_000_000_000);
    }
    on.settle();
    assertThat(syncs() - before).isLessThan(2 * DISKS);
    fixture.crash();
    assertThat(fixture.open().replica("x").meta().durableVersion()).isEqualTo(DISKS);
  }
}
