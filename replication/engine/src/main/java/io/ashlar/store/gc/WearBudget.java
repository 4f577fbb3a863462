package io.ashlar.store.gc;

import io.ashlar.env.Timers;
import io.ashlar.store.segment.Segments;
import java.time.Duration;

/** A token bucket that lets defragmentation write a quarter of the disk a day. Loop thread only. */
final class WearBudget {
  private static final int DISK_FRACTION = 4;
  private static final int REFILLS_A_DAY = 24;
  private static final long REFILL_NANOS = Duration.ofDays(1).toNanos() / REFILLS_A_DAY;

  private final Timers timers;
  private final Segments segments;
  private final Runnable refilled;
  private double spentPages;

  WearBudget(Timers timers, Segments segments, Runnable refilled) {
    this.timers = timers;
    this.segments = segments;
    this.refilled = refilled;
  }

  private double diskPages() {
    return (double) segments.count() * segments.segmentPages();
  }

  boolean isExhausted() {
    return spentPages >= diskPages() / DISK_FRACTION;
  }

  /** Also charges for collecting the old copies, at the write amplification of uniform garbage. */
  void charge(int blocks) {
    if (spentPages == 0) {
      timers.after(REFILL_NANOS, this::refill);
    }
    double used = segments.liveTotal() / (diskPages() * Segments.UNITS_PER_PAGE);
    spentPages += blocks / (1 - used);
  }

  private void refill() {
    spentPages = Math.max(0, spentPages - diskPages() / DISK_FRACTION / REFILLS_A_DAY);
    if (spentPages > 0) {
      timers.after(REFILL_NANOS, this::refill);
    }
    refilled.run();
  }
}
