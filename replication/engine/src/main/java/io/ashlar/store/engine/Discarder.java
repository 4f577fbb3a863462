package io.ashlar.store.engine;

import io.ashlar.env.Disk;
import io.ashlar.env.Timers;
import io.ashlar.store.StoreCounters;
import io.ashlar.store.format.Format;
import io.ashlar.store.schedule.DiskScheduler;
import io.ashlar.store.segment.Segments;

/**
 * Discards free segments one at a time, so that an SSD or a thin disk does not keep them as data.
 * Invariant I34: a segment is reused only after its discard has completed. Loop thread only.
 */
final class Discarder {
  private static final long PAUSE_NANOS_MIN = 20_000_000;

  /** Most segments that were free at the start have been discarded before. */
  private static final long INHERITED_PAUSE_NANOS = 500_000_000;

  /** Some devices serve nothing else during a discard, so discards get a tenth of the time. */
  private static final int PAUSE_FACTOR = 9;

  /** The pause after an error doubles from the first of these to the second. */
  private static final long BACKOFF_NANOS_MIN = 1_000_000_000;

  private static final long BACKOFF_NANOS_MAX = 3600 * BACKOFF_NANOS_MIN;

  private final DiskScheduler scheduler;
  private final Timers timers;
  private final Segments segments;
  private final StoreCounters counters;
  private final Runnable wakeWriters;
  private boolean enabled;
  private boolean busy;
  private long backoffNanos;

  Discarder(
      DiskScheduler scheduler,
      Timers timers,
      Segments segments,
      StoreCounters counters,
      Runnable wakeWriters) {
    this.scheduler = scheduler;
    this.timers = timers;
    this.segments = segments;
    this.counters = counters;
    this.wakeWriters = wakeWriters;
    this.enabled = scheduler.direct().canDiscard();
  }

  boolean isEnabled() {
    return enabled;
  }

  void stop() {
    enabled = false;
  }

  /** Call when there may be new free segments. */
  void pump() {
    int segment = enabled && !busy ? segments.beginDiscard() : -1;
    if (segment < 0) {
      return;
    }
    busy = true;
    // The first page stays: by its old header, recovery recognizes the segment as unused.
    long bytes = (segments.segmentPages() - 1L) * Format.PAGE_BYTES;
    long startedAt = scheduler.device().busyNanos();
    scheduler
        .direct()
        .discard(
            segments.offsetBytes(segment, 1),
            bytes,
            errno -> completed(errno, bytes, scheduler.device().busyNanos() - startedAt));
  }

  private void completed(int errno, long bytes, long nanos) {
    segments.endErase();
    wakeWriters.run();
    if (errno == Disk.EOPNOTSUPP) {
      stop();
      return;
    }
    if (errno == 0) {
      counters.discarded(bytes);
      backoffNanos = 0;
    } else {
      // No data depends on a discard, so the disk stays in use and the segment is skipped.
      backoffNanos = Math.clamp(2 * backoffNanos, BACKOFF_NANOS_MIN, BACKOFF_NANOS_MAX);
    }
    long least = segments.hasFreedToDiscard() ? PAUSE_NANOS_MIN : INHERITED_PAUSE_NANOS;
    timers.after(
        backoffNanos + Math.max(least, PAUSE_FACTOR * nanos),
        () -> {
          busy = false;
          pump();
        });
  }
}
