package io.ashlar.node.qos;

/** A token bucket that may go into debt, so that a request larger than the burst still passes. */
final class TokenBucket {
  /** Makes up for late timers, and stays within 5% of any full second. */
  private static final long BURST_NANOS = 40_000_000;

  private final double nanosPerToken;
  private long repaidAtNanos;

  /**
   * @param rate tokens per second; 0 for no limit
   */
  TokenBucket(long rate, long nowNanos) {
    this.nanosPerToken = rate == 0 ? 0 : 1e9 / rate;
    this.repaidAtNanos = nowNanos;
  }

  /** Positive while it is in debt. */
  long waitNanos(long nowNanos) {
    return repaidAtNanos - nowNanos;
  }

  void take(long tokens, long nowNanos) {
    repaidAtNanos =
        nowNanos + Math.max(waitNanos(nowNanos), -BURST_NANOS) + Math.round(tokens * nanosPerToken);
  }
}
