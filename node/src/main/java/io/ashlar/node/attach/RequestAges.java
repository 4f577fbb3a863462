package io.ashlar.node.attach;

import java.time.Duration;

/**
 * Bounds the age of a volume's oldest request from below, without reading a clock for each request.
 * Requests join the current generation, which a sample closes once the previous one has finished.
 * Loop thread only.
 */
final class RequestAges {
  private static final long STALL_NANOS = Duration.ofSeconds(15).toNanos();

  /** While other requests complete, an old one may only be at the end of a long queue. */
  private static final long OVERTAKEN_NANOS_MAX = Duration.ofSeconds(45).toNanos();

  private final int[] unfinished = new int[2];
  private int current;
  private long closedAt;
  private long progressAt;
  private boolean progressed;
  private boolean wasHeld;
  private long oldestNanos;

  /** Returns the argument for {@link #finished}. */
  int started() {
    unfinished[current]++;
    return current;
  }

  void finished(int generation) {
    unfinished[generation]--;
    progressed = true;
  }

  /**
   * @param held requests wait for a coordinator, and so have not started
   * @return whether the volume is stalled
   */
  boolean sample(long now, boolean held) {
    if (unfinished[1 - current] == 0 && !(held && wasHeld)) {
      current = 1 - current;
      closedAt = now;
    }
    progressAt = progressed ? now : progressAt;
    progressed = false;
    wasHeld = held;
    oldestNanos = now - closedAt;
    return Math.min(oldestNanos, now - progressAt) >= STALL_NANOS
        || oldestNanos >= OVERTAKEN_NANOS_MAX;
  }

  /** Whether no request is unfinished, and none has finished since the last sample. */
  boolean hasBeenIdle() {
    return !progressed && unfinished[0] + unfinished[1] == 0;
  }

  /** At the last sample. */
  long oldestNanos() {
    return oldestNanos;
  }
}
