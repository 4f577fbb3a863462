package io.ashlar.env;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Measures a loop's stalls (garbage collection, CPU starvation, class loading) by how late a
 * periodic timer fires. A stalled loop neither sends heartbeats nor reads responses, so failure
 * detection must not count that time against peers. Loop thread only.
 */
public final class StallDetector {
  private static final long PERIOD_NANOS = 100_000_000;

  /** Lateness that is normal on a busy machine. */
  private static final long TOLERANCE_NANOS = 50_000_000;

  /** Stalls are at least a period apart, so this covers several member timeouts. */
  private static final int STALLS_MAX = 64;

  private record Stall(long from, long to) {}

  private final Clock clock;
  private final Timers timers;
  private final Deque<Stall> stalls = new ArrayDeque<>();
  private long lateAt = Long.MAX_VALUE;

  public StallDetector(Clock clock, Timers timers) {
    this.clock = clock;
    this.timers = timers;
  }

  public void start() {
    tick();
  }

  private void tick() {
    long now = clock.nanos();
    if (now > lateAt) {
      stalls.add(new Stall(lateAt, now));
      if (stalls.size() > STALLS_MAX) {
        stalls.remove();
      }
    }
    lateAt = now + PERIOD_NANOS + TOLERANCE_NANOS;
    timers.after(PERIOD_NANOS, this::tick);
  }

  /** Includes a stall that the timer has not seen yet, since other tasks may run before it. */
  public long stalledNanos(long windowNanos) {
    long now = clock.nanos();
    long since = now - windowNanos;
    long total = now > lateAt ? now - Math.max(since, lateAt) : 0;
    for (Stall stall : stalls) {
      total += Math.max(0, stall.to - Math.max(since, stall.from));
    }
    return total;
  }
}
