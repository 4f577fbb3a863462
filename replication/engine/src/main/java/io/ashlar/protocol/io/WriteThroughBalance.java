package io.ashlar.protocol.io;

/**
 * Whether writing through has recently saved more time than it has cost. It saves each flush a
 * round trip and a sync, and costs each write a sync. The balance is kept in either mode.
 */
final class WriteThroughBalance {
  /** Writes that overlap others share their syncs: about this many share one. */
  private static final int OVERLAPPING_PER_SYNC = 32;

  /** An overlapping write counts once for each this many blocks. */
  private static final int BLOCKS_PER_SHARE = 8;

  /** The balance is bounded by this many flushes' savings, so the mode follows the workload. */
  private static final int MEMORY_FLUSHES = 4;

  private long syncNanos;
  private long boundNanos;
  private long balanceNanos;

  /**
   * A flush has followed new writes.
   *
   * @param diskNanos the time of a durable write; 0 if it is not known
   */
  void flushed(long roundTripNanos, long diskNanos) {
    long saved = diskNanos == 0 ? 0 : roundTripNanos + diskNanos;
    syncNanos = diskNanos;
    boundNanos = MEMORY_FLUSHES * saved;
    balanceNanos = Math.clamp(balanceNanos + saved, -boundNanos, boundNanos);
  }

  /**
   * Charges a write, and returns whether to write it through.
   *
   * @param overlaps whether another write or a flush is in progress
   */
  boolean charge(long blocks, boolean overlaps) {
    long shares = overlaps ? Math.ceilDiv(blocks, BLOCKS_PER_SHARE) : OVERLAPPING_PER_SYNC;
    balanceNanos = Math.max(-boundNanos, balanceNanos - shares * syncNanos / OVERLAPPING_PER_SYNC);
    return balanceNanos > 0;
  }
}
