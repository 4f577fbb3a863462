package io.ashlar.node.health;

import io.ashlar.progress.DependencyProblem;
import io.ashlar.progress.DependencyProblem.Condition;
import io.ashlar.progress.DependencyProblem.Kind;
import java.time.Duration;
import java.util.Optional;

/**
 * Tells lasting slowness from a spike, given one latency for each interval with traffic.
 * Thread-safe.
 */
final class SlowStreak {
  private static final long LASTING_NANOS = Duration.ofSeconds(20).toNanos();

  /** An evicted replica gets no traffic until its next resync. */
  private static final long RETENTION_NANOS = Duration.ofSeconds(45).toNanos();

  private static final int SAMPLES_MIN = 3;

  private final Kind kind;
  private int samples;
  private long firstNanos;
  private long lastNanos;
  private long latencyNanos;

  SlowStreak(Kind kind) {
    this.kind = kind;
  }

  synchronized void add(long latency, long now) {
    if (samples == 0 || now - lastNanos > RETENTION_NANOS) {
      samples = 0;
      firstNanos = now;
    }
    samples = kind.isSlow(latency) ? samples + 1 : 0;
    lastNanos = now;
    latencyNanos = latency;
  }

  synchronized Optional<DependencyProblem> problem(String name, String pool, long now) {
    return samples >= SAMPLES_MIN
            && now - firstNanos >= LASTING_NANOS
            && now - lastNanos < RETENTION_NANOS
        ? Optional.of(
            new DependencyProblem(
                kind, name, Condition.SLOW, Duration.ofNanos(latencyNanos), "", pool))
        : Optional.empty();
  }
}
