package io.ashlar.node.attach;

import io.ashlar.env.Clock;
import io.ashlar.env.Timers;
import java.time.Duration;

/**
 * Schedules retries for writes that found a pool full. A failed write loses cached data or stops
 * the file system, and the shortage often ends by itself through discards or a replica move. The
 * wait is bounded so that the volume can still be unmounted. Loop thread only.
 */
final class SpaceWait {
  /** XFS discards deleted files with its next log commit, up to 30 s later. */
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(45).toNanos();

  private static final long RETRY_NANOS = Duration.ofMillis(500).toNanos();

  /** After this long without a refusal, the retries have succeeded. */
  private static final long QUIET_NANOS = Duration.ofSeconds(5).toNanos();

  private final Clock clock;
  private final Timers timers;
  private long deadline;
  private long shortageEnd;
  private boolean scheduled;

  SpaceWait(Clock clock, Timers timers) {
    this.clock = clock;
    this.timers = timers;
    this.shortageEnd = clock.nanos();
  }

  /**
   * Returns whether a refused write is to wait. After the timeout, writes fail at once until the
   * shortage has ended.
   *
   * @param retryAll resubmits every waiting write
   */
  boolean defer(Runnable retryAll) {
    long now = clock.nanos();
    if (now >= shortageEnd) {
      deadline = now + TIMEOUT_NANOS;
    }
    boolean waits = now < deadline;
    shortageEnd = now + (waits ? QUIET_NANOS : TIMEOUT_NANOS);
    if (waits && !scheduled) {
      scheduled = true;
      timers.after(
          RETRY_NANOS,
          () -> {
            scheduled = false;
            retryAll.run();
          });
    }
    return waits;
  }
}
