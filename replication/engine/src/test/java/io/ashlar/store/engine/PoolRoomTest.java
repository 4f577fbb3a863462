package io.ashlar.store.engine;

import static io.ashlar.store.engine.PoolFixture.SHARD_BLOCKS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.ReplicaMeta.Promise;
import io.ashlar.model.VolumeId;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A disk is emptied while others are nearly full. */
class PoolRoomTest {
  private static final int TOGETHER = 16;

  private final List<Result> drained = new ArrayList<>();

  private static long idOf(PoolFixture its, int disk) {
    return its.pool.stores().get(disk).identity().diskId();
  }

  /** New shards go to this disk alone. */
  private static void only(PoolFixture its, int disk) {
    for (int i = 0; i < its.disks.size(); i++) {
      its.pool.drains(idOf(its, i));
    }
    its.pool.stays(idOf(its, disk));
  }

  private static ReplicaStore filled(PoolFixture its, String volume, int disk, int blocks) {
    only(its, disk);
    ReplicaStore replica = its.create(volume);
    long[] versions = new long[TOGETHER];
    Arrays.fill(versions, 10);
    for (int first = 0; first < blocks; first += TOGETHER) {
      assertThat(its.on.write(replica, first, versions)).isEqualTo(Result.OK);
    }
    return replica;
  }

  private void drain(PoolFixture its, int disk) {
    for (int i = 0; i < its.disks.size(); i++) {
      its.pool.stays(idOf(its, i));
    }
    its.pool.drain(idOf(its, disk), drained::add);
  }

  /** One disk has few shards, and no room for another one; the other has many small ones. */
  @Test
  void aShardGoesWhereThereIsRoomForIt() {
    PoolFixture its = new PoolFixture(1, 3, 24).open();
    filled(its, "dense", 1, 3 * SHARD_BLOCKS);
    only(its, 2);
    its.writeShards(its.create("thin"), 50, 10);
    ReplicaStore replica = filled(its, "a", 0, SHARD_BLOCKS);
    drain(its, 0);
    its.on.settle();
    assertThat(drained).containsExactly(Result.OK);
    assertThat(its.diskOf(replica, 0)).isEqualTo(2);
  }

  /** The shard stays where it is: a write must not fail since the other disk gets full. */
  @Test
  void aVolumeIsPromisedTheRoomThatItHas() {
    PoolFixture its = new PoolFixture(1, 2, 24).open();
    filled(its, "dense", 1, 336);
    ReplicaStore replica = filled(its, "a", 0, SHARD_BLOCKS);
    drain(its, 0);
    while (drained.isEmpty()) {
      assertThat(replica.reserve(TOGETHER)).isTrue();
      replica.unreserve(TOGETHER);
      assertThat(its.on.step()).isTrue();
    }
    assertThat(drained).containsExactly(Result.NO_SPACE);
  }

  /** A volume that is used is always promised something. */
  @Test
  void roomThatCameBackIsUsed() {
    PoolFixture its = new PoolFixture(1, 2, 24).open();
    filled(its, "dense", 1, 384);
    ReplicaStore replica = filled(its, "a", 0, TOGETHER);
    assertThat(replica.reserve(100)).isTrue();
    drain(its, 0);
    its.on.settle();
    assertThat(drained).containsExactly(Result.NO_SPACE);
    its.pool.delete(new VolumeId("dense"), result -> {});
    its.on.settle();
    its.pool.drain(idOf(its, 0), drained::add);
    its.on.settle();
    assertThat(drained).containsExactly(Result.NO_SPACE, Result.OK);
    replica.unreserve(100);
    assertThat(its.pool.space().reservedBytes()).isZero();
  }

  /** One volume has no place to go: the others do not wait for it. */
  @Test
  void whatFitsLeavesTheDisk() {
    PoolFixture its = new PoolFixture(1, 2, 24).open();
    filled(its, "dense", 1, 336);
    ReplicaStore large = filled(its, "a", 0, SHARD_BLOCKS);
    ReplicaStore small = filled(its, "b", 0, TOGETHER);
    drain(its, 0);
    its.on.settle();
    assertThat(drained).containsExactly(Result.NO_SPACE);
    assertThat(its.diskOf(large, 0)).isZero();
    assertThat(its.diskOf(small, 0)).isEqualTo(1);
  }

  /** Two disks, of which the second is full; a volume is made meanwhile, and then there is room. */
  private PoolFixture madeWhileADiskIsFull() {
    PoolFixture its = new PoolFixture(1, 2, 24).open();
    only(its, 1);
    ReplicaStore dense = its.create("dense");
    for (int block = 0; its.on.write(dense, block, 10) == Result.OK; block++) {}
    only(its, 0);
    its.create("a");
    assertThat(its.pool.stores().getLast().replica(new VolumeId("a"))).isEmpty();
    return its;
  }

  private void makeRoom(PoolFixture its) {
    its.pool.delete(new VolumeId("dense"), result -> {});
    its.on.settle();
  }

  @Test
  void aVolumeMadeWhileADiskWasFullGoesThereLater() {
    PoolFixture its = madeWhileADiskIsFull();
    ReplicaStore replica = its.replica("a");
    its.on.write(replica, 0, 10);
    makeRoom(its);
    drain(its, 0);
    its.on.settle();
    assertThat(drained).containsExactly(Result.OK);
    assertThat(its.diskOf(replica, 0)).isEqualTo(1);
  }

  /** It has no shard yet, and its state is only there. */
  @Test
  void aVolumeIsNotLostWithADiskThatIsTakenOut() {
    PoolFixture its = madeWhileADiskIsFull();
    List<Result> removed = new ArrayList<>();
    its.pool.remove(idOf(its, 0), removed::add);
    its.on.settle();
    assertThat(removed).containsExactly(Result.GONE);
    makeRoom(its);
    its.pool.remove(idOf(its, 0), removed::add);
    its.on.settle();
    assertThat(removed).containsExactly(Result.GONE, Result.OK);
    assertThat(its.on.write(its.replica("a"), 0, 10)).isEqualTo(Result.OK);
  }

  /** Its state on the disk that had been full is an old one at first, and must not be believed. */
  @Test
  void noPromiseIsForgottenWhenAVolumeGoesThereLater() throws IOException {
    for (int steps = 0; steps < 60; steps++) {
      PoolFixture its = madeWhileADiskIsFull();
      makeRoom(its);
      its.disks.getFirst().delaySyncs(5_000_000);
      ReplicaMeta meta = its.replica("a").meta();
      Promise promise = new Promise(9, meta.promise().view(), Optional.empty());
      List<Result> promised = new ArrayList<>();
      its.replica("a").persistMeta(meta.withPromise(promise), promised::add);
      drain(its, 0);
      for (int i = 0; i < steps || (promised.isEmpty() && steps % 2 == 0); i++) {
        its.on.step();
      }
      its.crash();
      its.tryOpen(List.of(its.mediums.getLast()));
      if (!promised.isEmpty() && its.pool.replica(new VolumeId("a")).isPresent()) {
        ReplicaMeta found = its.replica("a").meta();
        assertThat(found.unclean() || found.promise().epoch() == 9).as("%s steps", steps).isTrue();
      }
    }
  }
}
