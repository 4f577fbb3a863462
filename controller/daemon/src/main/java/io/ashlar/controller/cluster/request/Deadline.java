package io.ashlar.controller.cluster.request;

import io.ashlar.controller.platform.Platform;
import java.time.Duration;
import java.util.concurrent.Semaphore;

/** How long a request may wait. The work that it started continues afterwards. */
public final class Deadline {
  /** Shorter waits are not attempted, so a tiny timeout never blocks, even on a stopped clock. */
  private static final long RESOLUTION_NANOS = 1_000_000;

  private static final Duration SYNC_MIN = Duration.ofSeconds(5);
  private static final Duration SYNC_MAX = Duration.ofSeconds(10);

  private final Platform platform;
  private final long endNanos;

  private Deadline(Platform platform, long endNanos) {
    this.platform = platform;
    this.endNanos = endNanos;
  }

  public static Deadline after(Platform platform, Duration timeout) {
    return new Deadline(platform, platform.nanos() + timeout.toNanos());
  }

  /** The earlier of this deadline and the end of the timeout. */
  public Deadline atMost(Duration timeout) {
    return timeout.toNanos() < remainingNanos() ? after(platform, timeout) : this;
  }

  /** The later of this deadline and the end of the timeout. */
  public Deadline atLeast(Duration timeout) {
    return timeout.toNanos() > remainingNanos() ? after(platform, timeout) : this;
  }

  /**
   * For a node to write back a page cache: half of the remaining time, within bounds. That can
   * exceed the deadline, because an API request waits less than a slow disk needs, and its
   * repetitions do not sync again.
   */
  public Duration syncTimeout() {
    return Duration.ofNanos(
        Math.clamp(remainingNanos() / 2, SYNC_MIN.toNanos(), SYNC_MAX.toNanos()));
  }

  public long remainingNanos() {
    return endNanos - platform.nanos();
  }

  /** Also true once the thread is interrupted. */
  public boolean isExpired() {
    return remainingNanos() < RESOLUTION_NANOS || Thread.currentThread().isInterrupted();
  }

  /** Sleeps between two polls. Returns false at once if no time would remain for the next poll. */
  public boolean pause(Duration interval) {
    if (isExpired() || remainingNanos() < 2 * interval.toNanos()) {
      return false;
    }
    await(new Semaphore(0), interval);
    return true;
  }

  /** Blocks until a signal, the timeout or the deadline. */
  void await(Semaphore signal, Duration timeout) {
    Platform.Task timer =
        platform.after(
            Duration.ofNanos(Math.clamp(remainingNanos(), 0, timeout.toNanos())),
            "request-timer",
            signal::release);
    try {
      signal.acquire();
      signal.drainPermits();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } finally {
      timer.cancel();
    }
  }
}
