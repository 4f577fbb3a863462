package io.ashlar.store.pool;

import io.ashlar.model.Spread;
import io.ashlar.store.FanIn;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.engine.LogStore;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Adds, drains and removes disks online. Invariant: a disk enters the roster only after the
 * replicas have written their metadata to it, and a working disk leaves only when no replica needs
 * it. Loop thread only.
 */
final class DiskLifecycle {

  private static final long CREATION_NANOS = 10_000_000L;

  private final DiskPool pool;
  private final ReplicaCatalog catalog;
  private final RosterWriter roster;

  DiskLifecycle(DiskPool pool, ReplicaCatalog catalog, RosterWriter roster) {
    this.pool = pool;
    this.catalog = catalog;
    this.roster = roster;
  }

  void add(LogStore store, ReplicaStore.Callback done) {
    PoolDisk disk = new PoolDisk(pool, store);
    boolean refused =
        pool.disks().size() >= Spread.DISKS_MAX
            || pool.diskIds().contains(disk.id())
            || !store.replicas().isEmpty();
    if (refused) {
      store.close();
      pool.later(() -> done.done(Result.FAILED));
      return;
    }
    pool.attach(disk);
    List<PoolReplica> all = catalog.all();
    FanIn came =
        new FanIn(
            all.size() + 1,
            ignored -> {
              roster.admit(List.of(disk));
              roster.whenDurable(() -> added(disk, done));
            });
    all.forEach(replica -> replica.createPart(disk, came));
    came.done(Result.OK);
  }

  /** Closes a disk that failed while being added, so that it can be added again. */
  private void added(PoolDisk disk, ReplicaStore.Callback done) {
    if (disk.isOffline()) {
      close(disk, closed -> done.done(Result.FAILED));
    } else {
      done.done(Result.OK);
    }
  }

  void drain(long id, ReplicaStore.Callback done) {
    Optional<PoolDisk> disk = pool.disk(id);
    if (disk.isEmpty()) {
      pool.later(() -> done.done(Result.GONE));
      return;
    }
    disk.get().setDraining(true);
    createMissingParts(() -> new DiskDrain(pool, disk.get(), done).advance());
  }

  /** First retries creating the replica parts that did not fit on a full disk. */
  private void createMissingParts(Runnable task) {
    Map<PoolReplica, List<PoolDisk>> lacking = new LinkedHashMap<>();
    catalog.all().forEach(replica -> lacking.put(replica, replica.disksWithoutPart()));
    int count = lacking.values().stream().mapToInt(List::size).sum();
    FanIn came = new FanIn(count + 1, ignored -> task.run());
    lacking.forEach((replica, its) -> its.forEach(disk -> replica.createPart(disk, came)));
    came.done(Result.OK);
  }

  void remove(long id, ReplicaStore.Callback done) {
    Optional<PoolDisk> failed = pool.failedDisk(id);
    if (failed.isPresent() && !pool.failed()) {
      roster.whenDurable(() -> close(failed.get(), done));
      return;
    }
    Optional<PoolDisk> disk = pool.disk(id);
    if (disk.isEmpty() || pool.disks().size() == 1) {
      pool.later(() -> done.done(Result.GONE));
      return;
    }
    disk.get().setDraining(true);
    createMissingParts(() -> removeOncePlaced(disk.get(), done));
  }

  private void removeOncePlaced(PoolDisk disk, ReplicaStore.Callback done) {
    List<PoolReplica> all = catalog.all();
    FanIn placed = new FanIn(all.size() + 1, ignored -> removeUnused(disk, done));
    all.forEach(replica -> replica.updateTable(old -> old, placed)); // waits for pending placements
    placed.done(Result.OK);
  }

  /** Waits for replica creations, which may put a part on the disk. */
  private void removeUnused(PoolDisk disk, ReplicaStore.Callback done) {
    if (catalog.isCreating()) {
      pool.after(CREATION_NANOS, () -> removeUnused(disk, done));
      return;
    }
    boolean isLast = catalog.all().stream().anyMatch(replica -> replica.isOnlyOn(disk));
    if (disk.isOffline() || catalog.isNeeded(disk) || isLast || pool.disks().size() == 1) {
      pool.later(() -> done.done(Result.GONE));
      return;
    }
    pool.diskFailed(disk);
    roster.whenDurable(() -> close(disk, done));
  }

  void removeLast(long id, ReplicaStore.Callback done) {
    Optional<PoolDisk> disk = pool.disk(id);
    if (disk.isEmpty() || pool.size() > 1 || catalog.isCreating() || !catalog.all().isEmpty()) {
      pool.later(() -> done.done(Result.GONE));
      return;
    }
    pool.diskFailed(disk.get());
    roster.whenDurable(() -> close(disk.get(), done));
  }

  /** Waits for in-flight operations, which a closed disk would never complete. */
  private void close(PoolDisk disk, ReplicaStore.Callback done) {
    disk.whenIdle(() ->
        pool.later(() -> {
          disk.store().close();
          pool.detach(disk);
          done.done(Result.OK);
        }));
  }
}
