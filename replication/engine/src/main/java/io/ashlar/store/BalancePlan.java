package io.ashlar.store;

/**
 * How a pool balances its disks.
 *
 * @param bytesPerSecond the rate limit of moves that are not urgent; 0 turns balancing off
 * @param tolerance the share of their capacity by which the free space of two disks may differ
 * @param intervalNanos how often the disks are compared
 */
public record BalancePlan(long bytesPerSecond, double tolerance, long intervalNanos) {
  public static final BalancePlan OFF = atMost(0);

  /** The production plan with this rate limit. */
  public static BalancePlan atMost(long bytesPerSecond) {
    return new BalancePlan(bytesPerSecond, 0.1, 1_000_000_000L);
  }
}
