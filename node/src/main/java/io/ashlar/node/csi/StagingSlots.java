package io.ashlar.node.csi;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Lets a few volumes stage at a time, in order of arrival. After a reboot, the tools of all volumes
 * would otherwise compete for the CPU until they time out. Thread-safe.
 */
final class StagingSlots {

  private final Semaphore slots;
  private final Executor expiry;

  /** A volume that waits for its replicas, or for a long check, must not hold up the others. */
  StagingSlots() {
    this(
        Math.clamp(2L * Runtime.getRuntime().availableProcessors(), 4, 16),
        CompletableFuture.delayedExecutor(10, TimeUnit.SECONDS));
  }

  /**
   * @param expiry runs its task when a stage has had its slot for too long
   */
  StagingSlots(int count, Executor expiry) {
    this.slots = new Semaphore(count, true);
    this.expiry = expiry;
  }

  void run(MountFailures.Attempt stage) throws IOException {
    try {
      slots.acquire();
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while other volumes were staged");
    }
    AtomicBoolean held = new AtomicBoolean(true);
    Runnable release =
        () -> {
          if (held.getAndSet(false)) {
            slots.release();
          }
        };
    try {
      expiry.execute(release);
      stage.run();
    } finally {
      release.run();
    }
  }
}
