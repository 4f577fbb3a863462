package io.ashlar.progress;

import java.time.Duration;
import java.time.Instant;

/**
 * Something that a daemon depends on is slow, hangs or fails.
 *
 * @param name a path, URL or node; never a credential
 * @param duration the latency if slow, the time without progress if stalled
 * @param reason the error if failing
 * @param pool the class of a disk; otherwise empty
 */
public record DependencyProblem(
    Kind kind, String name, Condition condition, Duration duration, String reason, String pool) {
  private static final int TEXT_CHARS_MAX = 300;

  /** With its thresholds, which heartbeats, findings, events and alerts share. */
  public enum Kind {
    DISK(500, 15),
    LINK(100, 15),
    STATE_DIRECTORY(2_000, 15),
    METADATA_STORE(2_000, 15),
    KEY_SERVICE(2_000, 15),
    /** One request can carry many megabytes. */
    TARGET(10_000, 30),
    JOB(300_000, 300),
    /** A node's heap budget: SLOW when it is nearly used up, FAILING when it is exceeded. */
    MEMORY(0, 0),
    /** Judged by the controller, with {@link #isSkewed}. */
    CLOCK(60_000, 60);

    private final Duration slow;
    private final Duration stalled;

    Kind(long slowMillis, long stalledSeconds) {
      this.slow = Duration.ofMillis(slowMillis);
      this.stalled = Duration.ofSeconds(stalledSeconds);
    }

    public boolean isSlow(long latencyNanos) {
      return latencyNanos >= slow.toNanos();
    }

    public static boolean isSkewed(Instant one, Instant other) {
      return Duration.between(one, other).abs().compareTo(CLOCK.slow) > 0;
    }

    public boolean isStalled(long waitNanos) {
      return waitNanos >= stalled.toNanos();
    }
  }

  /** Least severe first. */
  public enum Condition {
    SLOW,
    FAILING,
    STALLED
  }

  public DependencyProblem {
    name = shortened(name);
    reason = shortened(reason);
    pool = shortened(pool);
  }

  private static String shortened(String text) {
    return text.substring(0, Math.min(text.length(), TEXT_CHARS_MAX));
  }

  /** Completes a sentence whose subject is the dependency. */
  public String describe() {
    return switch (condition) {
      case SLOW -> "is slow: requests take " + duration.toMillis() + " ms";
      case FAILING -> "fails: " + reason;
      case STALLED -> "has made no progress for " + duration.toSeconds() + " s";
    };
  }
}
