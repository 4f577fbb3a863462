package io.ashlar.store.pool;

import io.ashlar.store.LogStore;
import io.ashlar.store.ReplicaStore.Callback;
import io.ashlar.store.StoreEngine.Space;

/**
 * A disk's lifecycle state in the pool. Counts in-flight operations, so that it is never closed
 * under one. Loop thread only.
 */
final class PoolDisk {
  private final LogStore store;
  private boolean gone;
  private boolean draining;
  private boolean inUse;

  private int unanswered;

  private Runnable whenAnswered = () -> {};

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
  boolean isGone() {
    return gone;
  }

  void goes() {
    gone = true;
  }

  /** Whether it has every replica's metadata, and so belongs in the roster. */
  boolean isInUse() {
    return inUse;
  }

  void comesIntoUse() {
    inUse = true;
  }

  /** Registers an operation. Run the result exactly once, after its callback. */
  Runnable asked() {
    unanswered++;
    return () -> {
      if (--unanswered == 0) {
        whenAnswered.run();
      }
    };
  }

  /** Registers an operation that completes through this callback. */
  Callback asked(Callback done) {
    Runnable over = asked();
    return result -> {
      done.done(result);
      over.run();
    };
  }

  /** Runs the task once no operation is in flight, possibly inside the call. */
  void afterAnswers(Runnable task) {
    if (unanswered == 0) {
      task.run();
    } else {
      Runnable before = whenAnswered;
      whenAnswered =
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

  void drains(boolean now) {
    draining = now;
  }

  /** Total capacity, at least 1. */
  long capacityBytes() {
    return Math.max(1, store.space().totalBytes());
  }

  Space space() {
    return store.space();
  }
}
