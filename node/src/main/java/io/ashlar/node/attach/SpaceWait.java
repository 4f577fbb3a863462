package io.ashlar.node.attach;

import io.ashlar.env.Clock;
import io.ashlar.env.Timers;
import java.time.Duration;

/**
 * Schedules retries for writes that found a pool full. They wait without a deadline, because the
 * kernel drops the dirty pages of a failed write, and the application has long been told that it
 * succeeded. Only Ashlar's own tools get a deadline. Loop thread only, unless stated.
 */
final class SpaceWait {
  /** XFS discards deleted files with its next log commit, up to 30 s later. */
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(45).toNanos();

  private static final long RETRY_NANOS = Duration.ofMillis(500).toNanos();

  /** After this long without a refusal, the retries have succeeded. */
  static final long QUIET_NANOS = Duration.ofSeconds(2).toNanos();

  private final Clock clock;
  private final Timers timers;
  private volatile boolean limited;
  private volatile long waitEnd;
  private long deadline;
  private long shortageEnd;
  private boolean scheduled;

  SpaceWait(Clock clock, Timers timers) {
    this.clock = clock;
    this.timers = timers;
    this.shortageEnd = clock.nanos();
    this.waitEnd = shortageEnd;
  }

  /** Whether writes fail after a timeout. Only while no application uses the device. Any thread. */
  void limit(boolean on) {
    limited = on;
  }

  /** Whether a write has had to wait a moment ago. Any thread. */
  boolean isWaiting() {
    return clock.nanos() - waitEnd < 0;
  }

  /**
   * Returns whether a refused write is to wait. After the timeout of a limited wait, writes fail at
   * once until the shortage has ended.
   *
   * @param retryAll resubmits every waiting write
   */
  boolean defer(Runnable retryAll) {
    long now = clock.nanos();
    if (!limited || now >= shortageEnd) {
      deadline = now + TIMEOUT_NANOS;
    }
    if (now >= deadline) {
      shortageEnd = now + TIMEOUT_NANOS;
      return false;
    }
    shortageEnd = now + QUIET_NANOS;
    waitEnd = shortageEnd;
    if (!scheduled) {
      scheduled = true;
      timers.after(
          RETRY_NANOS,
          () -> {
            scheduled = false;
            retryAll.run();
          });
    }
    return true;
  }
}
