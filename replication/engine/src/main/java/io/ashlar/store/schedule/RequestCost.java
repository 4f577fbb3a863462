package io.ashlar.store.schedule;

import io.ashlar.model.Blocks;

/**
 * Measures how long a small read occupies a device: the time since the previous completion, or
 * since its own start if that is later. So a device that works in parallel counts as faster under
 * load. Writes that a cache absorbs meanwhile do not count as completions. Loop thread only.
 */
public final class RequestCost {
  /** A transfer of this size is negligible beside the request. */
  private static final int SMALL_BYTES_MAX = 32 << 10;

  /** A page at 125 MB/s. Assuming a slow transfer limits what a wrong estimate can waste. */
  private static final long PAGE_NANOS = 8L * Blocks.BLOCK_BYTES;

  /** However fast the device is, a request costs the daemon CPU time. */
  private static final int PAGES_MIN = 4;

  private static final int PAGES_MAX = 256;

  /** That of a cloud disk with 3,000 IOPS. */
  private static final int PAGES_UNMEASURED = 10;

  private static final int SAMPLES_MIN = 16;

  /** Outlasts the bursts that a throttled disk allows. */
  private static final int SAMPLES_AVERAGED = 4096;

  /** A longer wait is a fault, and says nothing about the device's rate. */
  private static final long SAMPLE_NANOS_MAX = 250_000_000;

  /** About 6,700 IOPS. */
  private static final long HIGH_NANOS = 150_000;

  /** 1 MiB at 4 GB/s. */
  private static final long COPY_NANOS = 250_000;

  /** A write that is this many times faster than a read has not shared the read's medium. */
  private static final int CACHED_WRITE_FACTOR = 8;

  private long readCompletedAt;
  private long otherCompletedAt;
  private long otherNanos;
  private int samples;
  private double meanNanos;

  /** Both times are 0 if the store has no clock. */
  void completed(int readBytes, long startedAt, long now) {
    long nanos = now - startedAt;
    if (readBytes == 0) {
      otherCompletedAt = now;
      otherNanos = nanos;
      return;
    }
    if (samples > 0) {
      nanos = Math.min(nanos, now - readCompletedAt);
      if (otherNanos * CACHED_WRITE_FACTOR > nanos) {
        nanos = Math.min(nanos, now - otherCompletedAt);
      }
    }
    readCompletedAt = now;
    if (now != 0 && readBytes <= SMALL_BYTES_MAX && nanos <= SAMPLE_NANOS_MAX) {
      samples = Math.min(SAMPLES_AVERAGED, samples + 1);
      meanNanos += (nanos - meanNanos) / samples;
    }
  }

  /** The pages that are cheaper to read than to skip with another request. */
  public int pages() {
    return samples < SAMPLES_MIN
        ? PAGES_UNMEASURED
        : Math.clamp(Math.round(meanNanos / PAGE_NANOS), PAGES_MIN, PAGES_MAX);
  }

  /** Whether a request was measured to take longer than copying the largest read. */
  public boolean exceedsCopy() {
    return samples >= SAMPLES_MIN && meanNanos >= COPY_NANOS;
  }

  /** Whether the device is short of requests, or has had too few reads to rule that out. */
  public boolean mayBeHigh() {
    return samples < SAMPLES_AVERAGED || meanNanos >= HIGH_NANOS;
  }

  /**
   * {@link #pages} for a plan. An unmeasured device counts as slow; the plan's reads then measure
   * it.
   */
  public int pagesForPlanning() {
    return samples < SAMPLES_MIN ? PAGES_MAX : pages();
  }
}
