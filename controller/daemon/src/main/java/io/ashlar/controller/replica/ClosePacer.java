package io.ashlar.controller.replica;

import io.ashlar.env.Clock;
import io.ashlar.model.CoordinatorRef;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Limits how often a detached volume's coordinator is closed. Opening and closing take an epoch
 * each, so a frequent schedule would use them up in a year or two. Thread-safe.
 */
final class ClosePacer {
  /** Two epochs in each interval stay below half of the regular ones for 59 years. */
  private static final long INTERVAL_NANOS = Duration.ofMinutes(15).toNanos();

  private static final int BURST = 16;

  /**
   * @param refilledAtNanos when the token bucket is full again
   */
  private record Bucket(long lastInstance, long refilledAtNanos) {}

  private final Clock clock;
  private final Map<String, Bucket> buckets = new ConcurrentHashMap<>();

  ClosePacer(Clock clock) {
    this.clock = clock;
  }

  /** How long this coordinator must stay open. Zero permits the close, also if it is repeated. */
  Duration admit(String key, CoordinatorRef coordinator) {
    long now = clock.nanos();
    Bucket bucket = buckets.get(key);
    if (bucket != null && bucket.lastInstance == coordinator.instance()) {
      return Duration.ZERO;
    }
    long owed = bucket == null ? 0 : Math.max(0, bucket.refilledAtNanos - now);
    long wait = owed - (BURST - 1) * INTERVAL_NANOS;
    if (wait > 0) {
      return Duration.ofNanos(wait);
    }
    buckets.put(key, new Bucket(coordinator.instance(), now + owed + INTERVAL_NANOS));
    return Duration.ZERO;
  }

  void forget(String key) {
    buckets.remove(key);
  }
}
