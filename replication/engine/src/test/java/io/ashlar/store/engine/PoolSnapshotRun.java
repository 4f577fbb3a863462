package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.Address;
import io.ashlar.model.Snapshot;
import io.ashlar.sim.SimRng;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.format.Format;
import io.ashlar.store.map.NodeWord;
import io.ashlar.store.map.Place;
import io.ashlar.store.map.VolumeMap;
import io.ashlar.store.pool.DiskPool;
import io.ashlar.store.pool.PoolReplica;
import java.util.ArrayList;
import java.util.List;

/** Disks of a node are drained and added while a volume is written to and snapshots come and go. */
final class PoolSnapshotRun {
  private static final int BLOCKS = 4 * 64;

  private final SimRng rng;
  private final PoolFixture fixture;
  private final SnapshotModel model = new SnapshotModel(BLOCKS);
  private List<Snapshot> snapshots = List.of();
  private long clock = 100;
  private int numbers;
  private int drained;

  /** What is damaged on the disks meanwhile; else null. */
  private SimRng rot;

  private PoolSnapshotRun(long seed) {
    this.rng = new SimRng(seed).fork("snapshots of a pool");
    this.fixture = new PoolFixture(seed, 2 + rng.nextInt(2), 60).sometimesWithDiskLoops().open();
  }

  /**
   * One run from beginning to end.
   *
   * @return how often everything was moved off a disk
   */
  static int run(long seed) {
    return run(new PoolSnapshotRun(seed));
  }

  /** The same while blocks and maps rot: whatever can be read is still right. */
  static int runRotten(long seed) {
    PoolSnapshotRun run = new PoolSnapshotRun(seed);
    run.rot = new SimRng(seed).fork("rot");
    return run(run);
  }

  private static int run(PoolSnapshotRun run) {
    run.fixture.create("v");
    for (int round = 0; round < 6; round++) {
      for (int i = 0; i < 80; i++) {
        run.operate();
      }
      run.fixture.on.settle();
      run.check();
      if (run.rng.oneIn(2)) {
        run.fixture.crash();
        run.fixture.open();
        run.check();
      }
    }
    return run.drained;
  }

  private void operate() {
    ReplicaStore replica = fixture.replica("v");
    if (rot != null && rot.oneIn(12)) {
      rot(((PoolReplica) replica).partOf(rot.nextInt(BLOCKS)));
    }
    switch (rng.nextInt(16)) {
      case 0 -> {
        List<Snapshot> next = new ArrayList<>(snapshots);
        next.add(new Snapshot(++numbers, clock));
        keep(replica, next);
      }
      case 1 -> {
        if (snapshots.size() > 3) {
          List<Snapshot> next = new ArrayList<>(snapshots);
          next.remove(rng.nextInt(next.size()));
          keep(replica, next);
        }
      }
      case 2 -> {
        int first = rng.nextInt(BLOCKS - 40);
        model.trimmed(first, 40, ++clock);
        replica.applyRangeIfNewer(first, 40, clock, PoolSnapshotRun::ok);
      }
      case 3 -> changePool();
      default -> write(replica);
    }
    for (int steps = rng.nextInt(10); steps > 0; steps--) {
      fixture.on.events.step();
    }
  }

  /** Something of a disk that is closed for good: damage to a log's end is another matter. */
  private void rot(LogReplica part) {
    if (part == null) {
      return;
    }
    long block = rot.nextInt(BLOCKS);
    VolumeMap map = part.content().maps().get(rot.nextInt(part.content().maps().size()));
    map.loadNow(block, block + 1);
    long word = rot.oneIn(3) ? map.midWord(block / 64) : map.leafWord(block / 64);
    long place = rot.oneIn(2) ? map.place(block) : NodeWord.isNode(word) ? NodeWord.place(word) : 0;
    if (Place.isData(place) && StoreProbe.isSettled(part.segments(), place)) {
      long page = Integer.toUnsignedLong(Place.page(place)) << Format.PAGE_SHIFT;
      fixture.mediumOf(part.diskId()).flipBit(page + rot.nextInt(Format.PAGE_BYTES), 1);
    }
  }

  private void keep(ReplicaStore replica, List<Snapshot> next) {
    snapshots = List.copyOf(next);
    replica.keepSnapshots(next, PoolSnapshotRun::ok);
  }

  private static void ok(ReplicaStore.Result result) {
    assertThat(result).isEqualTo(ReplicaStore.Result.OK);
  }

  private void write(ReplicaStore replica) {
    long[] versions = new long[1 + rng.nextInt(5)];
    int first = rng.nextInt(BLOCKS - versions.length);
    if (replica.reserve(versions.length)) {
      for (int i = 0; i < versions.length; i++) {
        versions[i] = ++clock;
        model.wrote(first + i, clock);
      }
      replica.applyIfNewer(fixture.on.data(replica, first, versions), true, PoolSnapshotRun::ok);
    }
  }

  private void changePool() {
    int count = fixture.pool.size();
    if (count < 3 && fixture.mediums.size() < DiskPool.DISKS_MAX) {
      fixture.add(result -> {});
    } else if (count > 1) {
      long disk = fixture.pool.stores().get(rng.nextInt(count)).identity().diskId();
      fixture.pool.drain(
          disk,
          result -> {
            if (result == ReplicaStore.Result.OK) {
              drained++;
              fixture.pool.remove(disk, out -> {});
            }
          });
    }
  }

  private void check() {
    ReplicaStore replica = fixture.replica("v");
    assertThat(replica.snapshots()).isEqualTo(snapshots);
    model.mayBeDamaged = rot != null;
    for (Snapshot snapshot : snapshots) {
      model.check(snapshot, fixture.on.read(replica, Address.of(snapshot.number(), 0), BLOCKS));
    }
    model.checkNow(fixture.on.read(replica, 0, BLOCKS));
  }
}
