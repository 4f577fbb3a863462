package io.ashlar.store;

import static io.ashlar.model.Invariants.require;

import java.time.Duration;

/**
 * The scrub throttle.
 *
 * @param roundNanos target duration of a full pass; 0 disables scrubbing
 * @param bytesPerSecondMax the rate limit, which may lengthen a pass
 */
public record ScrubPlan(long roundNanos, long bytesPerSecondMax) {
  /** Every two weeks, at a fraction of a slow disk's throughput. */
  public static final ScrubPlan DEFAULT = new ScrubPlan(Duration.ofDays(14).toNanos(), 32L << 20);

  public static final ScrubPlan NEVER = new ScrubPlan(0, 1);

  public ScrubPlan {
    require(
        roundNanos >= 0 && bytesPerSecondMax > 0,
        "Invalid scrub plan: roundNanos=%s bytesPerSecondMax=%s",
        roundNanos,
        bytesPerSecondMax);
  }

  public boolean never() {
    return roundNanos == 0;
  }

  /** The delay after reading this many bytes. */
  public long pauseNanos(long bytes, long diskBytes) {
    double share = (double) bytes / diskBytes;
    double atMostSpeed = (double) bytes / bytesPerSecondMax * Duration.ofSeconds(1).toNanos();
    return (long) Math.max(share * roundNanos, atMostSpeed);
  }
}
