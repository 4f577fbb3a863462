package io.ashlar.controller.metadata.upgrade;

import io.ashlar.env.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The time between the end of an upgrade and the rise of the feature level. It is not stored, so a
 * controller that restarts waits again. One thread uses it.
 */
final class Soak {
  private final Duration time;
  private final Clock clock;
  private OptionalLong startNanos = OptionalLong.empty();
  private int nodeLevel;

  Soak(Duration time, Clock clock) {
    this.time = time;
    this.clock = clock;
  }

  /** Stops the timer if the nodes were upgraded or rolled back. */
  void nodesSupport(int level) {
    if (level != nodeLevel) {
      nodeLevel = level;
      startNanos = OptionalLong.empty();
    }
  }

  /** Votes expire every few seconds, so a missing one does not stop the timer again. */
  void startIfStopped() {
    if (startNanos.isEmpty()) {
      startNanos = OptionalLong.of(clock.nanos());
    }
  }

  /** Present while the timer runs. */
  Optional<String> obstacle() {
    if (startNanos.isEmpty()) {
      return Optional.empty();
    }
    Duration left = time.minusNanos(clock.nanos() - startNanos.getAsLong());
    return left.isPositive()
        ? Optional.of(
            "the soak time after the upgrade ends in %d min; a rollback is possible until then"
                .formatted(Math.ceilDiv(left.toNanos(), Duration.ofMinutes(1).toNanos())))
        : Optional.empty();
  }
}
