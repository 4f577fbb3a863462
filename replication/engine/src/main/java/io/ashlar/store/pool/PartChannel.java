package io.ashlar.store.pool;

import io.ashlar.block.BlockRun;
import io.ashlar.quarantine.Culprit;
import io.ashlar.store.ReplicaStore.Callback;
import io.ashlar.store.ReplicaStore.ReadCallback;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.Strand;
import io.ashlar.store.engine.LogReplica;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Carries a {@link Part}'s calls, callbacks and payloads between the pool's loop and the disk's
 * {@link Strand}. Every callback also brings the state that the pool reads with each request, so
 * that the pool need not wait for a disk loop. The fields belong to the pool's loop.
 */
final class PartChannel {
  /** Larger requests are heavy, whatever the queue's depth. */
  private static final int SMALL_BLOCKS_MAX = 16;

  /** How long progress waits for another call of the part. */
  private static final long PROGRESS_DELAY_NANOS = 100_000_000;

  private final PoolDisk disk;
  private final LogReplica log;
  private final Strand strand;
  private final boolean direct;
  private final Culprit culprit;

  /** As of the last callback. Only operations with a callback change it. */
  private long highestVersion;

  private long watermark;
  private long durableVersion;
  private boolean progressPending;
  private boolean progressTimerRuns;

  PartChannel(PoolDisk disk, LogReplica log) {
    this.disk = disk;
    this.log = log;
    this.strand = disk.store().strand();
    this.direct = strand == Strand.NONE;
    this.culprit = Culprit.replica(strand.get(log::meta).volume());
    this.highestVersion = strand.get(log::highestVersion);
  }

  // ---- calls

  <T> T get(Supplier<T> call) {
    postProgress();
    return strand.get(call);
  }

  void post(Runnable call) {
    postProgress();
    strand.post(strand.isOffloaded() ? culprit.task(call) : call);
  }

  /** Posts a read or a write, whose load decides where the store runs. */
  void request(int blocks, Runnable call) {
    if (blocks > SMALL_BLOCKS_MAX || disk.hasDeepQueue()) {
      strand.noteHeavyRequest();
    }
    post(call);
  }

  /** Each write notes progress on all disks, so an offloaded one gets only the latest values. */
  void noteProgress(long nextWatermark, long nextDurableVersion) {
    watermark = Math.max(watermark, nextWatermark);
    durableVersion = Math.max(durableVersion, nextDurableVersion);
    progressPending = true;
    if (!strand.isOffloaded()) {
      postProgress();
    } else if (!progressTimerRuns) {
      progressTimerRuns = true;
      disk.after(PROGRESS_DELAY_NANOS, this::progressTimerEnded);
    }
  }

  private void progressTimerEnded() {
    progressTimerRuns = false;
    postProgress();
  }

  private void postProgress() {
    if (progressPending) {
      progressPending = false;
      long latestWatermark = watermark;
      long latestDurableVersion = durableVersion;
      strand.post(() -> log.noteProgress(latestWatermark, latestDurableVersion));
    }
  }

  /** Takes the run, and returns one that the store may release on its own thread. */
  BlockRun lend(BlockRun run) {
    return direct ? run : run.lend(strand::complete);
  }

  // ---- callbacks; the results are called within the strand

  Callback back(Callback done) {
    return direct ? done : result -> complete(() -> done.done(result));
  }

  <T> BiConsumer<Result, T> backWith(BiConsumer<Result, T> done) {
    return direct ? done : (result, found) -> complete(() -> done.accept(result, found));
  }

  ReadCallback backWithRun(ReadCallback done) {
    if (direct) {
      return done;
    }
    return (result, run) -> {
      BlockRun lent = run == null ? null : run.lend(strand::post);
      complete(() -> done.done(result, lent));
    };
  }

  private void complete(Runnable callback) {
    long highest = log.highestVersion();
    boolean busy = log.isBusyWithOthers();
    long latencyNanos = log.deviceLatencyNanos();
    disk.store()
        .complete(() -> {
          highestVersion = highest;
          disk.noteLoad(busy, latencyNanos);
          callback.run();
        });
  }

  // ---- state

  long highestVersion() {
    return direct ? log.highestVersion() : highestVersion;
  }

  boolean isBusyWithOthers() {
    return strand.isOffloaded() ? disk.wasShared() : strand.get(log::isBusyWithOthers);
  }

  long deviceLatencyNanos() {
    return strand.isOffloaded() ? disk.lastLatencyNanos() : strand.get(log::deviceLatencyNanos);
  }
}
