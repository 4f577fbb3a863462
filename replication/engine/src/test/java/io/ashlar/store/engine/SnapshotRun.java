package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.model.Address;
import io.ashlar.model.Snapshot;
import io.ashlar.sim.SimRng;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.engine.SnapshotModel.Written;
import io.ashlar.store.map.NodeWord;
import io.ashlar.store.map.VolumeMap;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Random writes, trims and snapshots of a replica, as a coordinator gives them out: versions of a
 * block only grow. Snapshots come and go, collection goes around the small disk many times, the
 * process is killed and the power lost in between. Whatever snapshot is there holds exactly what
 * was written up to its version; and when all are gone nothing is left of them.
 */
final class SnapshotRun {
  private static final int BLOCKS = 200;
  private static final int SEGMENTS = 64;
  private static final int SNAPSHOTS_MAX = 8;

  /** Versions up to that of a snapshot that no write has yet: for writes that come late. */
  private static final int SPARE_VERSIONS = 4;

  private final SimRng rng;
  private final StoreFixture fixture;

  private final SnapshotModel model = new SnapshotModel(BLOCKS);

  /**
   * Writes that came late in this process, by block: such a one may be lost, and nothing else is.
   */
  private final TreeMap<Integer, Long> late = new TreeMap<>();

  private ReplicaStore replica;
  private List<Snapshot> snapshots = List.of();

  /** Those of which the replica has said that they are there, and those that were then synced. */
  private List<Snapshot> answered = List.of();

  private List<Snapshot> durable = List.of();
  private int numbers;
  private long clock = 100;
  private long spare;

  SnapshotRun(long seed) {
    rng = new SimRng(seed).fork("snapshots");
    fixture = new StoreFixture(seed, SEGMENTS).sometimesInRegions(seed).varied().format().open();
    fixture.sealing = seed % 3 == 0;
    replica = fixture.create("v");
  }

  /**
   * One run from beginning to end.
   *
   * @return operations
   */
  static int run(long seed, int rounds, int operations) {
    SnapshotRun run = new SnapshotRun(seed);
    for (int round = 0; round < rounds; round++) {
      for (int i = 0; i < operations; i++) {
        run.operate();
      }
      run.endProcess();
      run.check();
    }
    run.giveUpAll();
    return rounds * operations;
  }

  private void operate() {
    switch (rng.nextInt(20)) {
      case 0 -> takeSnapshot();
      case 1 -> giveOneUp();
      case 2, 3 -> trim();
      case 4 -> writeLate();
      case 5 -> readSomething();
      case 6 -> sync();
      case 7 -> replica.reclaimableBytes(); // starts scans that race with the rest

      default -> write();
    }
    for (int steps = rng.nextInt(8); steps > 0; steps--) {
      fixture.events.step();
    }
  }

  private void sync() {
    List<Snapshot> made = answered;
    replica.sync(result -> durable = made);
  }

  private void write() {
    int count = 1 + rng.nextInt(rng.oneIn(4) ? 20 : 3);
    int first = rng.nextInt(BLOCKS - count);
    if (replica.reserve(count)) {
      long[] versions = new long[count];
      for (int i = 0; i < count; i++) {
        versions[i] = ++clock;
        model.wrote(first + i, clock);
      }
      replica.applyIfNewer(fixture.data(replica, first, versions), true, result -> {});
    }
  }

  private void trim() {
    int count = 1 + rng.nextInt(BLOCKS / 3);
    int first = rng.nextInt(BLOCKS - count);
    clock++;
    model.trimmed(first, count, clock);
    replica.applyRangeIfNewer(first, count, clock, result -> {});
    if (rng.oneIn(3)) {
      replica.dropTombstones(clock - rng.nextInt(10));
    }
  }

  /** A snapshot has reached the replica before a write that is part of it, on a new connection. */
  private void writeLate() {
    int block = rng.nextInt(BLOCKS);
    NavigableMap<Long, Written> its = model.history(block);
    long version = snapshots.isEmpty() ? 0 : snapshots.getLast().version() - spare;
    if (spare > 0 && (its.isEmpty() || its.lastKey() < version) && replica.reserve(1)) {
      spare--;
      late.put(block, version);
      model.wrote(block, version);
      replica.applyIfNewer(fixture.data(replica, block, version), true, result -> {});
    }
  }

  private void takeSnapshot() {
    if (snapshots.size() < SNAPSHOTS_MAX) {
      clock += SPARE_VERSIONS + 1;
      spare = SPARE_VERSIONS;
      List<Snapshot> next = new ArrayList<>(snapshots);
      next.add(new Snapshot(++numbers, clock));
      keep(next);
    }
  }

  private void giveOneUp() {
    if (!snapshots.isEmpty()) {
      List<Snapshot> next = new ArrayList<>(snapshots);
      next.remove(rng.nextInt(next.size()));
      spare = 0;
      keep(next);
    }
  }

  private void keep(List<Snapshot> next) {
    snapshots = List.copyOf(next);
    replica.keepSnapshots(
        next,
        result -> {
          assertThat(result).isEqualTo(ReplicaStore.Result.OK);
          answered = List.copyOf(next);
        });
  }

  /** What is asked of a snapshot is right at any moment, as soon as it is there at all. */
  private void readSomething() {
    if (!snapshots.isEmpty()) {
      Snapshot snapshot = snapshots.get(rng.nextInt(snapshots.size()));
      int count = 1 + rng.nextInt(30);
      int first = rng.nextInt(BLOCKS - count);
      boolean mayChange = spare > 0 && snapshot == snapshots.getLast();
      boolean quiet =
          !mayChange && late.values().stream().noneMatch(late -> late <= snapshot.version());
      replica.read(
          Address.of(snapshot.number(), first),
          count,
          (result, run) -> {
            if (result == ReplicaStore.Result.OK) {
              StoreFixture.checkBytes(replica, run);
              if (quiet) {
                model.check(snapshot, run);
              }
              run.release();
            } else {
              assertThat(result).isEqualTo(ReplicaStore.Result.GONE);
            }
          });
    }
  }

  private void endProcess() {
    switch (rng.nextInt(4)) {
      case 0 -> fixture.settle();
      case 1 -> fixture.reopen();
      case 2 -> {
        fixture.crash();
        fixture.open();
        recovered(fixture.replica("v").snapshots());
      }
      default -> {
        List<Snapshot> reliable = durable;
        fixture.losePower();
        fixture.open();
        List<Snapshot> there = new ArrayList<>(fixture.replica("v").snapshots());
        there.retainAll(reliable);
        recovered(there);
      }
    }
    replica = fixture.replica("v");
    late.clear();
    spare = 0;
  }

  /**
   * After a power loss only snapshots are right that were synced: an older write may be lost where
   * a newer one is there.
   */
  private void recovered(List<Snapshot> reliable) {
    replica = fixture.replica("v");
    keep(reliable);
    fixture.settle();
    durable = List.of();
    late.forEach(this::maybeLost);
    BlockRun found = fixture.read(replica, 0, BLOCKS);
    for (int i = 0; i < BLOCKS; i++) {
      long version = found.versions()[i];
      long newest = snapshots.isEmpty() ? 0 : snapshots.getLast().version();
      if (found.kinds()[i] == BlockKind.UNMAPPED) {
        Iterator<Written> later = model.history(i).tailMap(newest, false).values().iterator();
        forgetData(later);
      } else {
        model.history(i).tailMap(version, false).clear();
      }
    }
  }

  private void maybeLost(int block, long version) {
    for (Snapshot snapshot : snapshots) {
      var wanted = model.history(block).floorEntry(snapshot.version());
      if (wanted != null && wanted.getKey() == version) {
        long address = Address.of(snapshot.number(), block);
        if (fixture.read(replica, address, 1).versions()[0] != version) {
          model.history(block).remove(version);
        }
        return;
      }
    }
  }

  /** Nobody knows which trim it was that the block is unmapped by: the last one will do. */
  private static void forgetData(Iterator<Written> later) {
    while (later.hasNext()) {
      if (later.next().kind() == BlockKind.DATA) {
        later.remove();
      }
    }
  }

  private void check() {
    fixture.settle();
    assertThat(replica.snapshots()).isEqualTo(snapshots);
    for (Snapshot snapshot : snapshots) {
      model.check(snapshot, fixture.read(replica, Address.of(snapshot.number(), 0), BLOCKS));
    }
    model.checkNow(fixture.read(replica, 0, BLOCKS));
    checkSpace();
    checkReclaimable();
  }

  /** Deleting a snapshot frees what was predicted, whether that was scanned or kept current. */
  private void checkReclaimable() {
    Map<Integer, Long> predicted = replica.reclaimableBytes();
    while (predicted.size() < snapshots.size()) {
      assertThat(fixture.events.step()).as("the scan continues").isTrue();
      predicted = replica.reclaimableBytes();
    }
    if (!snapshots.isEmpty()) {
      List<Snapshot> next = new ArrayList<>(snapshots);
      Snapshot deleted = next.remove(rng.nextInt(next.size()));
      long before = storedBytes();
      keep(next);
      fixture.settle();
      assertThat(before - storedBytes())
          .as("freed by %s", deleted)
          .isEqualTo(predicted.get(deleted.number()));
    }
  }

  private long storedBytes() {
    return ((LogReplica) replica).content().maps().stream().mapToLong(VolumeMap::storedUnits).sum()
        * NodeWord.UNIT_BYTES;
  }

  private void checkSpace() {
    assertThat(replica.storedBytes() + replica.snapshotStoredBytes()).isEqualTo(storedBytes());
    assertThat(fixture.store.segments().liveTotal())
        .as("live units")
        .isEqualTo(StoreProbe.liveUnits(fixture.store));
    assertThat(fixture.store.space().liveBytes())
        .isEqualTo((replica.mappedBlocks() + replica.snapshotBlocks()) << 12);
  }

  private void giveUpAll() {
    keep(List.of());
    fixture.settle();
    assertThat(replica.snapshotBlocks()).isZero();
    assertThat(((LogReplica) replica).content().maps()).hasSize(1);
    checkSpace();
  }
}
