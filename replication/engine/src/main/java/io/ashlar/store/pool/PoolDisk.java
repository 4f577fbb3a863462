package io.ashlar.store.pool;

import io.ashlar.model.VolumeId;
import io.ashlar.store.ReplicaStore.Callback;
import io.ashlar.store.StoreEngine.Space;
import io.ashlar.store.Strand;
import io.ashlar.store.engine.LogStore;
import io.ashlar.store.schedule.IoClass;
import java.util.List;
import java.util.function.Consumer;

/**
 * A disk's lifecycle state in the pool. Counts in-flight operations, so that it is never closed
 * under one. Loop thread only.
 */
final class PoolDisk {
  /** With fewer operations in flight, a disk loop's wake-ups cost more than its core gains. */
  private static final int DEEP_QUEUE_MIN = 4;

  private final DiskPool pool;
  private final LogStore store;
  private boolean offline;
  private boolean draining;
  private boolean inUse;

  private int inFlight;

  // As of the store's last callback.
  private boolean wasShared;
  private long lastLatencyNanos;

  private Runnable onIdle = () -> {};

  PoolDisk(DiskPool pool, LogStore store) {
    this.pool = pool;
    this.store = store;
  }

  LogStore store() {
    return store;
  }

  /** The parts that the store has found. Call once, when the pool opens. */
  List<Part> openParts() {
    return store.replicas().stream().map(it -> new Part(this, it)).toList();
  }

  /** The part that the store has just created. Call once for it. */
  Part newPart(VolumeId volume) {
    return new Part(this, store.replica(volume).orElseThrow());
  }

  /** Runs background work on the pool's loop, in its turn on this disk. */
  void admit(IoClass ioClass, int bytes, Consumer<Runnable> work) {
    Strand strand = store.strand();
    Consumer<Runnable> onPoolLoop =
        ended -> store.complete(() -> work.accept(() -> strand.post(ended)));
    strand.post(() -> store.scheduler().admit(ioClass, bytes, onPoolLoop));
  }

  void after(long nanos, Runnable task) {
    pool.after(nanos, task);
  }

  boolean hasDeepQueue() {
    return inFlight >= DEEP_QUEUE_MIN;
  }

  void noteLoad(boolean shared, long latencyNanos) {
    wasShared = shared;
    lastLatencyNanos = latencyNanos;
  }

  boolean wasShared() {
    return wasShared;
  }

  long lastLatencyNanos() {
    return lastLatencyNanos;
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
