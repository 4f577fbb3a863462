package io.ashlar.store.schedule;

/**
 * A limit on work in flight that follows measured latency, like a congestion window. It halves in a
 * round trip that is slower than the target, and grows by half in a faster one that uses it.
 */
public final class AdaptiveWindow {
  private final long targetNanos;
  private final int min;
  private final int max;
  private double limit;
  private long inFlight;

  /** The bounds are in the caller's unit of work. */
  public AdaptiveWindow(long targetNanos, int min, int initial, int max) {
    this.targetNanos = targetNanos;
    this.min = min;
    this.max = max;
    this.limit = initial;
  }

  public int limit() {
    return (int) limit;
  }

  /** Whether more work of any size may start. */
  public boolean isOpen() {
    return inFlight < limit;
  }

  public void started(long units) {
    inFlight += units;
  }

  public void completed(long units, long latencyNanos) {
    completed(units, latencyNanos, targetNanos);
  }

  /** With another target than the usual one. */
  public void completed(long units, long latencyNanos, long wantedNanos) {
    if (latencyNanos > wantedNanos) {
      limit = Math.max(min, limit - units / 2.0);
    } else if (2 * inFlight >= limit) {
      limit = Math.min(max, limit + units / 2.0);
    }
    inFlight -= units;
  }

  /** The work ended without a latency sample. */
  public void abandoned(long units) {
    inFlight -= units;
  }
}
