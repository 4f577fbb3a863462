package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.Snapshot;
import io.ashlar.model.VolumeId;
import io.ashlar.sim.SimDisk;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.pool.PoolReplica;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Whoever waits for a disk that is taken out, or breaks, has an answer, and nothing is missed. */
class DiskTakenOutTest {
  private static final int STEPS_MAX = 20_000;

  private final List<Result> answers = new ArrayList<>();

  private static long idOf(PoolFixture its, int disk) {
    return its.pool.stores().get(disk).identity().diskId();
  }

  /** The answer may take retries that never end, so the events do not. */
  private void awaitAnswers(PoolFixture its, int count) {
    for (int i = 0; i < STEPS_MAX && answers.size() < count && its.on.step(); i++) {}
    assertThat(answers).hasSize(count);
    answers.clear();
  }

  @Test
  void aVolumeIsDeletedWhileADiskIsTakenOut() {
    for (int steps = 0; steps < 12; steps++) {
      PoolFixture its = new PoolFixture(steps, 3, 40).open();
      its.create("a");
      its.disks.get(steps % 3).delaySyncs(5_000_000);
      its.pool.delete(new VolumeId("a"), answers::add);
      for (int i = 0; i < steps; i++) {
        its.on.step();
      }
      its.pool.remove(idOf(its, steps % 3), answers::add);
      awaitAnswers(its, 2);
    }
  }

  /** A resync has snapshots made anew, which waits for what was given up, and the volume goes. */
  @Test
  void aDiskIsTakenOutAfterADeletionInAResync() {
    PoolFixture its = new PoolFixture(1, 3, 60).open();
    ReplicaStore replica = its.create("a");
    Snapshot one = new Snapshot(1, 50);
    Snapshot two = new Snapshot(2, 150);
    its.on.write(replica, 0, 10);
    its.on.keepSnapshots(replica, List.of(one));
    its.on.write(replica, 0, 110);
    its.on.keepSnapshots(replica, List.of(one, two));
    its.on.write(replica, 0, 210);
    replica.keepSnapshots(List.of(one), answers::add);
    replica.remakeSnapshots(List.of(one, two), answers::add);
    its.pool.delete(new VolumeId("a"), answers::add);
    awaitAnswers(its, 3);
    its.pool.remove(idOf(its, 0), answers::add);
    awaitAnswers(its, 1);
  }

  /** The same, and the disk breaks before it knows of the deletion. */
  @Test
  void aBrokenDiskIsTakenOutAfterADeletionInAResync() {
    for (int steps = 0; steps < 12; steps++) {
      PoolFixture its = new PoolFixture(1, 3, 60).open();
      ReplicaStore replica = its.create("a");
      Snapshot one = new Snapshot(1, 50);
      Snapshot two = new Snapshot(2, 150);
      its.on.write(replica, 0, 10);
      its.on.keepSnapshots(replica, List.of(one));
      its.on.write(replica, 0, 110);
      its.on.keepSnapshots(replica, List.of(one, two));
      its.on.write(replica, 0, 210);
      int disk = its.diskOf(replica, 0);
      replica.keepSnapshots(List.of(one), answers::add);
      replica.remakeSnapshots(List.of(one, two), answers::add);
      for (int i = 0; i < steps; i++) {
        its.on.step();
      }
      its.pool.delete(new VolumeId("a"), answers::add);
      its.disks.get(disk).breakDown();
      awaitAnswers(its, 3);
      its.pool.remove(idOf(its, disk), answers::add);
      awaitAnswers(its, 1);
    }
  }

  /** A shard is copied to a disk that breaks, and is taken out while a write to it still hangs. */
  @Test
  void aDrainGoesOnWithoutTheDiskThatItCopiedTo() {
    for (int steps = 8; steps < 16; steps++) {
      PoolFixture its = new PoolFixture(steps, 3, 40).open();
      ReplicaStore replica = its.create("a");
      for (int i = 0; i < 12; i++) {
        its.on.write(replica, i, 10 + i);
        its.on.write(replica, 256 + i, 30 + i);
      }
      its.on.settle();
      int from = its.diskOf(replica, 0);
      its.pool.drain(idOf(its, from), answers::add);
      for (int i = 0; i < steps; i++) {
        its.on.step();
      }
      int next = (from + 1) % 3;
      int to = its.pool.isNeeded(idOf(its, next)) ? next : 3 - from - next;
      SimDisk broken = its.disks.get(to);
      broken.latency(500_000_000, 500_000_000);
      its.on.step();
      its.on.step();
      broken.latency(20_000, 20_000);
      broken.breakDown();
      replica.sync(result -> {});
      while (its.pool.stores().get(to).failure().isEmpty() && its.on.step()) {}
      its.on.step();
      its.pool.remove(idOf(its, to), answers::add);
      awaitAnswers(its, 2);
    }
  }

  /**
   * A trim waits since the disk of its first new shard broke. What is written to the other one must
   * not be on a disk that may break without anybody missing it.
   */
  @Test
  void whatIsWrittenToANewShardIsMissedWhenItsDiskBreaks() {
    int end = PoolFixture.SHARD_BLOCKS;
    for (int seed = 0; seed < 60; seed++) {
      PoolFixture its = new PoolFixture(seed, 4, 40).open();
      PoolReplica replica = (PoolReplica) its.create("a");
      its.disks.get(seed % 4).breakDown();
      replica.applyRangeIfNewer(end - 1, 2, 5, result -> {});
      while (replica.partOf(end) == null && its.on.step()) {}
      if (replica.partOf(end) == null) {
        continue; // it was the disk of that one
      }
      int second = its.diskOf(replica, end);
      List<Result> written = new ArrayList<>();
      replica.applyIfNewer(its.on.data(replica, end + 7, 9), false, written::add);
      while (written.isEmpty() && replica.partOf(0) == null && its.on.step()) {}
      its.disks.get(second).breakDown();
      its.on.settle();
      if (written.equals(List.of(Result.OK)) && replica.isComplete()) {
        assertThat(its.on.read(replica, end + 7, 1).versions()).as("seed %s", seed).contains(9);
      }
    }
  }

  /** A disk is emptied since it is about to die, and dies, with several volumes on it. */
  @Test
  void aDiskBreaksWhileItIsEmptied() {
    for (int steps = 0; steps < 40; steps++) {
      PoolFixture its = new PoolFixture(steps, 2, 60).open();
      for (String volume : List.of("a", "b", "c")) {
        its.writeShards(its.create(volume), 4, 10);
      }
      its.pool.drain(idOf(its, 0), answers::add);
      for (int i = 0; i < steps; i++) {
        its.on.step();
      }
      its.disks.getFirst().breakDown();
      its.noteBroken();
      awaitAnswers(its, 1);
    }
  }
}
