package io.ashlar.store.pool;

import io.ashlar.store.ReplicaStore.Callback;
import io.ashlar.store.StoreEngine.Space;
import io.ashlar.store.engine.LogStore;

/**
 * A disk's lifecycle state in the pool. Counts in-flight operations, so that it is never closed
 * under one. Loop thread only.
 */
final class PoolDisk {
  private final LogStore store;
  private boolean offline;
  private boolean draining;
  private boolean inUse;

  private int inFlight;

  private Runnable onIdle = () -> {};

  PoolDisk(LogStore store) {
    this.store = store;
  }

  LogStore store() {
    return store;
  }

  long id() {
    return store.identity().diskId();
  }

  /** Whether the disk has failed or was removed. */
  boolean isOffline() {
    return offline;
  }

  void markOffline() {
    offline = true;
  }

  /** Whether it has every replica's metadata, and so belongs in the roster. */
  boolean isInUse() {
    return inUse;
  }

  void markInUse() {
    inUse = true;
  }

  /** Registers an operation. Run the result exactly once, after its callback. */
  Runnable track() {
    inFlight++;
    return () -> {
      if (--inFlight == 0) {
        onIdle.run();
      }
    };
  }

  /** Registers an operation that completes through this callback. */
  Callback track(Callback done) {
    Runnable over = track();
    return result -> {
      done.done(result);
      over.run();
    };
  }

  /** Runs the task once no operation is in flight, possibly inside the call. */
  void whenIdle(Runnable task) {
    if (inFlight == 0) {
      task.run();
    } else {
      Runnable before = onIdle;
      onIdle =
          () -> {
            before.run();
            task.run();
          };
    }
  }

  /** Whether the disk is excluded from shard allocation. */
  boolean isDraining() {
    return draining;
  }

  void setDraining(boolean now) {
    draining = now;
  }

  /** Total capacity, at least 1. */
  long capacityBytes() {
    return Math.max(1, store.space().totalBytes());
  }

  /** The share of the capacity that new writes can use. */
  double freeShare() {
    return freeShareAfter(0);
  }

  double freeShareAfter(long writtenBytes) {
    Space now = space();
    return (double) (now.freeBytes() - writtenBytes) / Math.max(1, now.totalBytes());
  }

  Space space() {
    return store.space();
  }
}
