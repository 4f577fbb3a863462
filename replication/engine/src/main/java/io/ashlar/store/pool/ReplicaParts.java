package io.ashlar.store.pool;

import io.ashlar.store.FanIn;
import io.ashlar.store.ReplicaStore.Callback;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.schedule.IoClass;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** A replica's part on each disk, with fan-out over them. Loop thread only. */
final class ReplicaParts {
  private final DiskPool pool;
  private final Map<PoolDisk, Part> byDisk;

  /** The map is shared, not copied. */
  ReplicaParts(DiskPool pool, Map<PoolDisk, Part> byDisk) {
    this.pool = pool;
    this.byDisk = byDisk;
  }

  void put(PoolDisk disk, Part part) {
    byDisk.put(disk, part);
  }

  /** Returns whether the disk had a part. */
  boolean remove(PoolDisk disk) {
    return byDisk.remove(disk) != null;
  }

  /**
   * Checks the disk too: deleted replicas are not notified of failures, and a closed disk never
   * responds.
   */
  boolean has(PoolDisk disk) {
    return byDisk.containsKey(disk) && !disk.isOffline();
  }

  /** Null if there is none. */
  Part on(PoolDisk disk) {
    return byDisk.get(disk);
  }

  Set<PoolDisk> disks() {
    return byDisk.keySet();
  }

  Collection<Part> all() {
    return byDisk.values();
  }

  void forEach(BiConsumer<PoolDisk, Part> task) {
    byDisk.forEach(task);
  }

  /** Runs an operation on every working disk, including those without shards. */
  void onAll(BiConsumer<Part, Callback> operation, Callback done) {
    Map<PoolDisk, Part> there = new LinkedHashMap<>(byDisk);
    there.keySet().removeIf(PoolDisk::isOffline);
    FanIn gather = new FanIn(there.size() + 1, done);
    there.forEach((disk, part) -> operation.accept(part, tracked(disk, gather)));
    pool.later(() -> gather.done(pool.failed() ? Result.FAILED : Result.OK));
  }

  /** Wraps a callback to track the operation and detect disk failure. */
  Callback tracked(PoolDisk disk, Callback done) {
    return disk.track(result -> done.done(pool.observe(disk, result)));
  }

  /** The result of an operation on a missing disk. */
  Result missingDiskResult() {
    return pool.failed() ? Result.FAILED : Result.GONE;
  }

  /** Queues background work on a disk, which stays open until it starts. Null starts it now. */
  void admit(PoolDisk disk, IoClass ioClass, int bytes, Consumer<Runnable> work) {
    if (disk == null || !has(disk)) {
      work.accept(() -> {});
    } else {
      Runnable started = disk.track();
      disk.admit(ioClass, bytes, work.andThen(_ -> started.run()));
    }
  }
}
