package io.ashlar.store.engine;

import static io.ashlar.block.BlockKind.CORRUPT;
import static io.ashlar.block.BlockKind.DATA;
import static io.ashlar.block.BlockKind.TOMBSTONE;
import static io.ashlar.block.BlockKind.UNMAPPED;
import static io.ashlar.store.ReplicaStore.Result.GONE;
import static io.ashlar.store.ReplicaStore.Result.NO_SPACE;
import static io.ashlar.store.ReplicaStore.Result.OK;
import static io.ashlar.store.engine.PoolFixture.SHARD_BLOCKS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockRun;
import io.ashlar.block.TailEntry;
import io.ashlar.env.Roster;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.ReplicaMeta.Promise;
import io.ashlar.model.VolumeId;
import io.ashlar.sim.SimMedium;
import io.ashlar.store.ReplicaStore;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What becomes of replicas when the disks under them come, go and fail. */
final class PoolStoreTest {
  private final PoolFixture fixture = new PoolFixture(1, 3, 40).open();
  private final StoreFixture on = fixture.on;

  @Test
  void shardsAreSpreadEvenlyAndFoundAgain() {
    ReplicaStore replica = fixture.create("a");
    fixture.writeShards(replica, 6, 10);
    int[] counts = new int[3];
    for (int shard = 0; shard < 6; shard++) {
      counts[fixture.diskOf(replica, (long) shard * SHARD_BLOCKS)]++;
    }
    assertThat(counts).containsOnly(2);
    assertThat(on.sync(replica)).isEqualTo(OK);
    fixture.losePower();
    fixture.open();
    for (int shard = 0; shard < 6; shard++) {
      assertThat(on.read(fixture.replica("a"), (long) shard * SHARD_BLOCKS, 1).versions())
          .containsExactly(10 + shard);
    }
  }

  @Test
  void whatLiesAcrossShardsIsWrittenTrimmedAndReadAsOne() {
    ReplicaStore replica = fixture.create("a");
    long first = SHARD_BLOCKS - 2;
    assertThat(on.write(replica, first, 5, 6, 7, 9)).isEqualTo(OK);
    assertThat(fixture.diskOf(replica, first)).isNotEqualTo(fixture.diskOf(replica, first + 2));
    assertThat(on.trim(replica, first + 1, 3L * SHARD_BLOCKS, 8)).isEqualTo(OK);
    assertThat(on.read(replica, first - 1, 6).kinds())
        .containsExactly(UNMAPPED, DATA, TOMBSTONE, TOMBSTONE, DATA, TOMBSTONE);
    assertThat(on.above(replica, 6))
        .contains(new TailEntry(first + 3, 1, 9, false))
        .isSortedAccordingTo((a, b) -> Long.compare(a.firstBlock(), b.firstBlock()));
    long[] all = on.extentsAbove(replica, 0, 0, 100);
    assertThat(all).isSorted().doesNotHaveDuplicates().hasSizeGreaterThan(5);
    assertThat(on.extentsAbove(replica, 0, all[2], 2)).containsExactly(all[2], all[3]);
    assertThat(fixture.pool.space().reservedBytes()).isZero();
    fixture.reopen();
    assertThat(on.read(fixture.replica("a"), first, 4).versions()).containsExactly(5, 8, 8, 9);
  }

  @Test
  void writesToOneNewShardKeepTheirOrder() {
    ReplicaStore replica = fixture.create("a");
    StoreFixture.Waiter[] waiters = new StoreFixture.Waiter[3];
    long[] versions = {9, 4, 12};
    for (int i = 0; i < 3; i++) {
      waiters[i] = on.new Waiter();
      replica.reserve(1);
      replica.applyIfNewer(on.data(replica, 0, versions[i]), true, waiters[i]);
    }
    for (StoreFixture.Waiter waiter : waiters) {
      assertThat(waiter.await()).isEqualTo(OK);
    }
    assertThat(on.read(replica, 0, 1).versions()).containsExactly(12);
  }

  @Test
  void aFailedDiskTakesItsShardsAndNothingElse() {
    ReplicaStore replica = fixture.create("a");
    fixture.writeShards(replica, 3, 10);
    int broken = fixture.diskOf(replica, 0);
    fixture.breakDisk(broken);
    assertThat(replica.isComplete()).isFalse();
    assertThat(fixture.pool.failed()).isFalse();
    assertThat(on.write(replica, 1, 20)).isEqualTo(GONE);
    assertThat(on.sync(replica)).isEqualTo(GONE);
    assertThat(on.write(replica, SHARD_BLOCKS, 21)).isEqualTo(OK);
    assertThat(on.read(replica, SHARD_BLOCKS, 1).versions()).containsExactly(21);
    assertThat(fixture.known.orElseThrow().disks()).hasSize(2);
  }

  @Test
  void anAttemptPutsLostShardsElsewhereAndSaysSoUntilItJoins() {
    ReplicaStore replica = fixture.create("a");
    fixture.writeShards(replica, 3, 10);
    int broken = fixture.diskOf(replica, 0);
    fixture.breakDisk(broken);
    fixture.beginAttempt(replica, 1);
    assertThat(replica.isComplete()).isTrue();
    assertThat(replica.fresh()).containsExactly(new long[] {0, SHARD_BLOCKS});
    assertThat(on.read(replica, 0, 1).kinds()).containsExactly(UNMAPPED);
    assertThat(on.write(replica, 0, 10)).isEqualTo(OK);
    List<SimMedium> left = fixture.mediumsWithout(broken);
    crashAndOpen(left);
    replica = fixture.replica("a");
    assertThat(replica.isComplete()).isTrue();
    assertThat(replica.fresh()).containsExactly(new long[] {0, SHARD_BLOCKS});
    on.persist(replica, replica.meta().withIncomplete(Optional.empty()));
    assertThat(replica.fresh()).isEmpty();
    assertThat(on.sync(replica)).isEqualTo(OK);
    assertThat(on.read(replica, 0, 1).versions()).containsExactly(10);
  }

  @Test
  void whatADiskThatComesBackHadIsNotSeenAgain() {
    ReplicaStore replica = fixture.create("a");
    fixture.writeShards(replica, 3, 10);
    assertThat(on.write(replica, 1, 15)).isEqualTo(OK);
    int broken = fixture.diskOf(replica, 0);
    fixture.breakDisk(broken);
    fixture.beginAttempt(replica, 1);
    assertThat(on.write(replica, 0, 30)).isEqualTo(OK);
    on.persist(replica, replica.meta().withIncomplete(Optional.empty()));
    crashAndOpen(fixture.mediums);
    replica = fixture.replica("a");
    assertThat(replica.meta().unclean()).isFalse();
    assertThat(on.read(replica, 0, 2).versions()).containsExactly(30, 0);
    // Its turn comes again: what it had then must not be in the way.
    for (int shard = 3; shard < 30; shard++) {
      assertThat(on.write(replica, (long) shard * SHARD_BLOCKS, 50)).isEqualTo(OK);
    }
    assertThat(disksOf(replica, 30)).hasSize(3);
    long old = Math.max(0, replica.mappedBlocks());
    assertThat(old).isEqualTo(30);
  }

  @Test
  void aDiskIsDrainedAndTakenOutInUse() {
    ReplicaStore replica = fixture.create("a");
    fixture.writeShards(replica, 6, 10);
    long id = fixture.pool.stores().getFirst().identity().diskId();
    StoreFixture.Waiter drained = on.new Waiter();
    fixture.pool.drain(id, drained);
    for (int i = 0; i < 300; i++) {
      assertThat(on.write(replica, i % (6 * SHARD_BLOCKS), 100 + i)).isEqualTo(OK);
    }
    assertThat(drained.await()).isEqualTo(OK);
    assertThat(fixture.pool.shardsOn(id)).isZero();
    StoreFixture.Waiter out = on.new Waiter();
    fixture.pool.remove(id, out);
    assertThat(out.await()).isEqualTo(OK);
    assertThat(fixture.known.orElseThrow().disks()).hasSize(2).doesNotContain(id);
    crashAndOpen(fixture.mediumsWithout(0));
    replica = fixture.replica("a");
    assertThat(replica.isComplete()).isTrue();
    for (int i = 0; i < 300; i++) {
      assertThat(on.read(replica, i, 1).versions()).containsExactly(100 + i);
    }
  }

  @Test
  void aDrainedDiskAddsNoSpaceUntilItIsUsedAgain() {
    fixture.writeShards(fixture.create("a"), 6, 10);
    long total = fixture.pool.space().totalBytes();
    List<LogStore> stores = fixture.pool.stores();
    long id = stores.getFirst().identity().diskId();
    StoreFixture.Waiter drained = on.new Waiter();

    fixture.pool.drain(id, drained);
    assertThat(fixture.pool.space().totalBytes()).as("while it has shards").isEqualTo(total);
    assertThat(drained.await()).isEqualTo(OK);
    assertThat(fixture.pool.space().totalBytes())
        .isEqualTo(total - stores.getFirst().space().totalBytes());
    assertThat(fixture.pool.space().freeBytes())
        .isEqualTo(stores.stream().skip(1).mapToLong(it -> it.space().freeBytes()).sum());

    fixture.pool.stays(id);
    assertThat(fixture.pool.space().totalBytes()).isEqualTo(total);
  }

  @Test
  void aNewShardFindsADiskWhileAllAreDraining() {
    ReplicaStore replica = fixture.create("a");
    fixture.writeShards(replica, 3, 10);
    for (LogStore store : fixture.pool.stores()) {
      fixture.pool.drain(store.identity().diskId(), _ -> {});
    }

    assertThat(on.write(replica, 4L * SHARD_BLOCKS, 100)).isEqualTo(OK);
    assertThat(on.read(replica, 4L * SHARD_BLOCKS, 1).versions()).containsExactly(100);
  }

  /** One block that nobody can read must not keep all others on a disk that is about to die. */
  @Test
  void aDamagedBlockIsDrainedWithTheRest() {
    ReplicaStore replica = fixture.create("a");
    fixture.writeShards(replica, 6, 10);
    assertThat(on.write(replica, 1, 50)).isEqualTo(OK);
    int from = fixture.diskOf(replica, 0);
    fixture.mediums.get(from).flipBit(StoreProbe.offset(replica, 0).orElseThrow(), 1);
    long id = fixture.pool.stores().get(from).identity().diskId();
    StoreFixture.Waiter drained = on.new Waiter();
    fixture.pool.drain(id, drained);
    assertThat(drained.await()).isEqualTo(OK);
    assertThat(fixture.pool.shardsOn(id)).isZero();
    BlockRun found = on.read(replica, 0, 2);
    assertThat(found.kinds()).containsExactly(CORRUPT, DATA);
    assertThat(found.versions()).containsExactly(10, 50);
  }

  /** It may be good again later: what nobody could read must not be all that is left. */
  @Test
  void nothingLeavesADiskOnWhichNothingCanBeRead() {
    ReplicaStore replica = fixture.create("a");
    fixture.writeShards(replica, 6, 10);
    int from = fixture.diskOf(replica, 0);
    fixture.pool.drain(
        fixture.pool.stores().get(from).identity().diskId(), fixture.on.new Waiter());
    fixture.disks.get(from).breakDown();
    on.settle();
    crashAndOpen(fixture.mediums);
    BlockRun found = on.read(fixture.replica("a"), 0, 1);
    assertThat(found.kinds()).containsExactly(DATA);
    assertThat(found.versions()).containsExactly(10);
  }

  /** Until the table names the new disk, nobody knows which one will have the shard. */
  @Test
  void whatIsWrittenDuringAMoveIsThereWhicheverDiskGoes() throws IOException {
    int moments = 0;
    while (theNewDiskFailsDuringAMove(moments)) {
      moments++;
    }
    assertThat(moments).isGreaterThan(10);
  }

  /** It is good again for the next process. Returns false if the move was over before. */
  private static boolean theNewDiskFailsDuringAMove(int steps) throws IOException {
    PoolFixture pool = new PoolFixture(1, 2, 40).open();
    ReplicaStore replica = pool.create("a");
    assertThat(pool.on.write(replica, 0, 10)).isEqualTo(OK);
    int from = pool.diskOf(replica, 0);
    boolean[] moved = new boolean[1];
    pool.pool.drain(pool.pool.stores().get(from).identity().diskId(), result -> moved[0] = true);
    for (int i = 0; i < steps; i++) {
      pool.on.step();
    }
    if (moved[0]) {
      return false;
    }
    pool.disks.get(1 - from).breakDown();
    var _ = pool.on.write(replica, 0, 100); // by which the pool notices
    boolean answered = pool.on.write(replica, 0, 101) == OK;
    pool.crash();
    pool.tryOpen(pool.mediums);
    replica = pool.replica("a");
    if (answered && replica.isComplete() && replica.fresh().isEmpty()) {
      assertThat(pool.on.read(replica, 0, 1).versions()).containsExactly(101);
    }
    return true;
  }

  @Test
  void aDiskThatIsStillNeededIsNotTakenOut() {
    ReplicaStore replica = fixture.create("a");
    fixture.writeShards(replica, 6, 10);
    StoreFixture.Waiter out = on.new Waiter();
    fixture.pool.remove(fixture.pool.stores().getFirst().identity().diskId(), out);
    assertThat(out.await()).isEqualTo(GONE);
    assertThat(replica.isComplete()).isTrue();
  }

  @Test
  void aBlankDiskIsTakenIntoUse() {
    ReplicaStore replica = fixture.create("a");
    fixture.writeShards(replica, 3, 10);
    fixture.mediums.add(fixture.blank());
    fixture.reopen();
    on.settle();
    assertThat(fixture.known.orElseThrow().disks()).hasSize(4);
    replica = fixture.replica("a");
    for (int shard = 3; shard < 12; shard++) {
      assertThat(on.write(replica, (long) shard * SHARD_BLOCKS, 50)).isEqualTo(OK);
    }
    assertThat(disksOf(replica, 12)).hasSize(4);
  }

  /** Else it was held until the process ended, and could not be added again. */
  @Test
  void aDiskThatFailsWhileItIsAddedIsLetGo() {
    fixture.create("a");
    StoreFixture.Waiter added = on.new Waiter();
    fixture.add(added);
    fixture.disks.getLast().breakDown();
    assertThat(added.await()).isEqualTo(ReplicaStore.Result.FAILED);
    assertThat(fixture.disks.getLast().isClosed()).isTrue();
    assertThat(fixture.pool.stores()).hasSize(3);
  }

  @Test
  void aStateThatOneDiskHasAndAnotherNotIsTheNewestOrTheOneBefore() {
    ReplicaStore replica = fixture.create("a");
    fixture.writeShards(replica, 3, 10);
    for (int round = 1; round < 60; round++) {
      ReplicaMeta meta = replica.meta();
      Promise next =
          new Promise(meta.promise().epoch() + 1, meta.promise().view(), Optional.empty());
      boolean[] told = new boolean[1];
      replica.persistMeta(meta.withPromise(next), result -> told[0] = true);
      for (int i = on.rng.nextInt(25); i > 0 && !told[0]; i--) {
        on.step();
      }
      if (on.rng.oneIn(2)) {
        fixture.settleAndCrash();
      } else {
        fixture.losePower();
      }
      fixture.open();
      replica = fixture.replica("a");
      int found = replica.meta().promise().epoch();
      int least = told[0] ? next.epoch() : meta.promise().epoch();
      assertThat(found).as("round %s", round).isBetween(least, next.epoch());
      assertThat(replica.isComplete()).isTrue();
      Set<Long> sequences = new HashSet<>();
      for (LogStore store : fixture.pool.stores()) {
        sequences.add(store.replicas().iterator().next().meta().spread().sequence());
      }
      assertThat(sequences).as("one state on all disks").hasSize(1);
    }
  }

  /** A disk is taken into use while a volume is made: that is made on the others, and needs it. */
  @Test
  void aReplicaThatIsMadeWhileADiskComesCanBeUsed() {
    fixture.create("a");
    StoreFixture.Waiter made = on.new Waiter();
    fixture.pool.create(StoreFixture.meta("b"), made);
    StoreFixture.Waiter added = on.new Waiter();
    fixture.add(added);
    assertThat(made.await()).isEqualTo(OK);
    assertThat(added.await()).isEqualTo(OK);
    canBeUsed(fixture.replica("b"));
  }

  /** One disk has no room for another replica's state; the others have. */
  @Test
  void aReplicaThatOneDiskHasNoRoomForCanBeUsed() {
    ReplicaStore full = fixture.create("a");
    fixture.writeShards(full, 36, 1);
    int disk = fixture.diskOf(full, 0);
    long blocks = 36L * SHARD_BLOCKS;
    ReplicaStore.Result result = OK;
    for (long block = 0; block < blocks && result == OK; block++) {
      result = fixture.diskOf(full, block) == disk ? on.write(full, block, 100 + block) : OK;
    }
    assertThat(result).isEqualTo(NO_SPACE);
    canBeUsed(fixture.create("b"));
  }

  /** Its part on a disk that is just taken into use is not there yet, and must not come later. */
  @Test
  void aReplicaThatIsDeletedWhileADiskComesIsGoneEverywhere() {
    fixture.create("a");
    StoreFixture.Waiter added = on.new Waiter();
    fixture.add(added);
    StoreFixture.Waiter deleted = on.new Waiter();
    fixture.pool.delete(new VolumeId("a"), deleted);
    assertThat(deleted.await()).isEqualTo(OK);
    assertThat(added.await()).isEqualTo(OK);
    on.settle();
    assertThat(fixture.pool.stores()).allMatch(store -> store.replicas().isEmpty());
    canBeUsed(fixture.create("a"));
  }

  /** A disk is taken out of use at any moment of a volume's making. */
  @Test
  void aReplicaThatIsMadeWhileADiskGoesCanBeUsed() {
    for (int steps = 0; steps < 40; steps++) {
      PoolFixture its = new PoolFixture(steps, 3, 40).open();
      StoreFixture.Waiter made = its.on.new Waiter();
      its.pool.create(StoreFixture.meta("b"), made);
      for (int i = 0; i < steps; i++) {
        its.on.step();
      }
      StoreFixture.Waiter removed = its.on.new Waiter();
      its.pool.remove(its.pool.stores().get(steps % 3).identity().diskId(), removed);
      assertThat(made.await()).isEqualTo(OK);
      assertThat(removed.await()).isEqualTo(OK);
      its.on.settle();
      assertThat(its.on.sync(its.replica("b"))).as("after %s steps", steps).isEqualTo(OK);
    }
  }

  /**
   * A disk breaks at any moment of the first write to a shard. If that was to lie there, whoever
   * waits for the write has to hear that it has no answer: a trim is waited for without end.
   */
  @Test
  void whoseNewShardIsLostIsTold() {
    for (int steps = 0; steps < 60; steps++) {
      PoolFixture its = new PoolFixture(steps, 3, 40).open();
      ReplicaStore replica = its.create("a");
      Set<VolumeId> told = new HashSet<>();
      its.pool.listen(told::add);
      replica.applyRangeIfNewer(0, SHARD_BLOCKS, 1, result -> {});
      for (int i = 0; i < steps; i++) {
        its.on.step();
      }
      its.breakDisk(steps % 3);
      assertThat(replica.isComplete() || !told.isEmpty()).as("after %s steps", steps).isTrue();
    }
  }

  private void canBeUsed(ReplicaStore replica) {
    on.settle();
    assertThat(replica.isSettled()).as("its state can be changed").isTrue();
    on.persist(replica, replica.meta().withUnclean(true));
    assertThat(on.write(replica, 0, 7)).isEqualTo(OK);
  }

  @Test
  void aDiskThatIsFullGetsNoShard() {
    ReplicaStore first = fixture.create("a");
    assertThat(on.write(first, 0, 1)).isEqualTo(OK);
    int full = fixture.diskOf(first, 0);
    long version = 2;
    ReplicaStore.Result result = OK;
    while (result == OK) {
      result = on.write(first, version % SHARD_BLOCKS, version, version + 1);
      version += 2;
      if (version > SHARD_BLOCKS - 2) {
        break;
      }
    }
    LogStore disk = fixture.pool.stores().get(full);
    long free = disk.space().freeBytes() >> 12;
    ReplicaStore second = fixture.create("b");
    assertThat(second.reserve((int) free + 1)).as("others have room").isTrue();
    StoreFixture.Waiter waiter = on.new Waiter();
    second.applyIfNewer(on.data(second, 0, 7), true, waiter);
    assertThat(waiter.await()).isEqualTo(OK);
    assertThat(fixture.diskOf(second, 0)).isNotEqualTo(full);
    assertThat(first.reserve((int) free + 1)).as("its shard is on the full disk").isFalse();
    second.unreserve((int) free);
    assertThat(fixture.pool.space().reservedBytes()).isZero();
    assertThat(result).isIn(OK, NO_SPACE);
  }

  /** Seed 1685 of the simulation: the disk had forgotten its promise when the write came. */
  @Test
  void aDiskThatIsAboutToGetAShardKeepsItsPromise() {
    // Replicas begin on one disk after the other, so each disk is short of room for as many.
    int disks = fixture.disks.size();
    int met = 0;
    for (int i = 0; i < disks * disks; i++) {
      int shortOfRoom = i / disks;
      ReplicaStore replica = fixture.create("v" + i);
      assertThat(replica.reserve(1)).isTrue();
      StoreFixture.Waiter waiter = on.new Waiter();
      replica.applyIfNewer(on.data(replica, 0, 7), true, waiter);
      LogStore disk = fixture.pool.stores().get(shortOfRoom);
      int taken = (int) (disk.space().freeBytes() >> 12) - 10;
      assertThat(disk.reserve(taken)).isTrue();
      boolean promised = replica.reserve(20);
      assertThat(waiter.await()).isEqualTo(OK);
      assertThat(promised).isEqualTo(fixture.diskOf(replica, 0) != shortOfRoom);
      replica.unreserve(promised ? 20 : 0);
      disk.unreserve(taken);
      assertThat(fixture.pool.space().reservedBytes()).isZero();
      met += promised ? 0 : 1;
    }
    assertThat(met).isPositive();
  }

  @Test
  void deletedIsDeletedOnEveryDisk() {
    ReplicaStore replica = fixture.create("a");
    fixture.writeShards(replica, 6, 10);
    StoreFixture.Waiter waiter = on.new Waiter();
    fixture.pool.delete(replica.meta().volume(), waiter);
    assertThat(waiter.await()).isEqualTo(OK);
    crashAndOpen(fixture.mediums);
    assertThat(fixture.pool.replicas()).isEmpty();
  }

  @Test
  void whatADiskMissedCountsOnlyOnceTheRosterIsWithoutIt() {
    ReplicaStore replica = fixture.create("a");
    fixture.writeShards(replica, 3, 10);
    Roster.Known before = fixture.known.orElseThrow();
    for (int index = 0; index < 2; index++) {
      int left = 2 - index;
      fixture.disks.get(index).breakDown();
      boolean[] answered = new boolean[1];
      replica.persistMeta(
          replica.meta(),
          result -> {
            assertThat(result).isEqualTo(OK);
            assertThat(fixture.known.orElseThrow().disks()).hasSize(left);
            answered[0] = true;
          });
      on.settle();
      assertThat(answered[0]).isTrue();
    }
    assertThat(fixture.known.orElseThrow().epoch()).isEqualTo(before.epoch() + 2);
  }

  private void crashAndOpen(List<SimMedium> mediums) {
    fixture.settleAndCrash();
    try {
      fixture.tryOpen(mediums);
      on.settle();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private Set<Integer> disksOf(ReplicaStore replica, int shards) {
    Set<Integer> found = new HashSet<>();
    for (int shard = 0; shard < shards; shard++) {
      found.add(fixture.diskOf(replica, (long) shard * SHARD_BLOCKS));
    }
    return found;
  }
}
