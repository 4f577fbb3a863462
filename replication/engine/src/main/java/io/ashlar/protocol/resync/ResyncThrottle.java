package io.ashlar.protocol.resync;

import io.ashlar.model.Blocks;

/**
 * Latency-driven throttle for a volume's resync. It compares client latency with a baseline
 * measured in the pauses between parts, and adapts the rate, never above the ceiling. With no
 * client I/O, or with a single replica left, it runs at the ceiling, and takes its fair share of
 * the disks. Loop thread only.
 */
public final class ResyncThrottle {
  /** The limit of a part, 32 MiB, until parts have proven quick. */
  private static final int PART_EXTENTS_INITIAL = 128;

  /** 256 MiB. Each part costs new connections and drains the pipeline. */
  private static final int PART_EXTENTS_MAX = 1024;

  /** Parts grow while they take less, and shrink above twice that: a part cannot be preempted. */
  private static final long QUICK_PART_NANOS = 250_000_000;

  private static final int PART_EXTENTS_MIN = 4;
  private static final double PARTS_PER_SECOND = 10;

  /** Minimum throughput, 8 MiB/s, so that even a busy volume regains its redundancy. */
  private static final double EXTENTS_PER_SECOND_MIN = 32;

  /** The rate falls when mean latency exceeds the baseline by this factor. */
  private static final double TOO_SLOW = 1.5;

  /** The rate rises below this factor. */
  private static final double FAST_ENOUGH = 1.25;

  private static final double SECOND = 1e9;

  /** Minimum sample size. */
  private static final int REQUESTS_MIN = 10;

  private final double ceiling;
  private double rate;
  private boolean moving;
  private boolean urgent;
  private double partExtents;
  private int partExtentsMax = PART_EXTENTS_INITIAL;
  private long partBegun;
  private long pauseUntil;

  private long windowBegun;
  private double windowExtents;
  private long requestsMoving;
  private long nanosMoving;
  private long requestsPausing;
  private long nanosPausing;

  /**
   * @param extentsPerSecondMax ceiling; 0: none
   */
  public ResyncThrottle(long extentsPerSecondMax) {
    this.ceiling = extentsPerSecondMax == 0 ? Double.MAX_VALUE : extentsPerSecondMax;
    this.rate = ceiling;
  }

  /** Records the latency of a client request. */
  public void recordLatency(long nanos) {
    if (moving) {
      requestsMoving++;
      nanosMoving += nanos;
    } else {
      requestsPausing++;
      nanosPausing += nanos;
    }
  }

  /** Whether one more failure would lose the volume. */
  void setUrgent(boolean isUrgent) {
    urgent = isUrgent;
    if (urgent) {
      rate = ceiling;
    }
  }

  /** The maximum size of the next part, in extents; 0 during a pause. */
  int nextPart(long now) {
    if (now < pauseUntil) {
      return 0;
    }
    double part = Math.max(PART_EXTENTS_MIN, rate / PARTS_PER_SECOND);
    return (int) Math.min(partExtentsMax, part);
  }

  void partBegins(int extents, long now) {
    if (now - pauseUntil > SECOND) {
      beginWindow(now); // earlier samples predate this resync
    }
    moving = true;
    partExtents = extents;
    partBegun = now;
  }

  /** Ends a part that counts with the bytes that it really transferred. */
  void partEnds(long bytes, long now) {
    partExtents = (double) bytes / Blocks.EXTENT_BYTES;
    moving = false;
    windowExtents += partExtents;
    boolean hasClients = requestsMoving + requestsPausing > 0;
    if (hasClients || now - partBegun > 2 * QUICK_PART_NANOS) {
      partExtentsMax = PART_EXTENTS_INITIAL;
    } else if (partExtents >= partExtentsMax && now - partBegun < QUICK_PART_NANOS) {
      partExtentsMax = Math.min(2 * partExtentsMax, PART_EXTENTS_MAX);
    }
    long due = partBegun + (long) (partExtents / rate * SECOND);
    pauseUntil = Math.max(due, hasClients ? now + (now - partBegun) / 10 : now);
    if (now - windowBegun >= SECOND) {
      adapt(now);
      beginWindow(now);
    }
  }

  private void beginWindow(long now) {
    windowBegun = now;
    windowExtents = 0;
    requestsMoving = 0;
    nanosMoving = 0;
    requestsPausing = 0;
    nanosPausing = 0;
  }

  private void adapt(long now) {
    if (urgent || requestsMoving < REQUESTS_MIN || requestsPausing < REQUESTS_MIN) {
      rate = ceiling;
      return;
    }
    double baseline = (double) nanosPausing / requestsPausing;
    double all = (double) (nanosMoving + nanosPausing) / (requestsMoving + requestsPausing);
    double real = windowExtents * SECOND / (now - windowBegun);
    if (all > baseline * TOO_SLOW) {
      double less = Math.max(baseline / all, 0.3);
      rate = Math.max(Math.min(rate, real) * less, EXTENTS_PER_SECOND_MIN);
    } else if (all < baseline * FAST_ENOUGH) {
      rate = rate * 1.3;
    }
    rate = Math.min(rate, ceiling);
  }
}
