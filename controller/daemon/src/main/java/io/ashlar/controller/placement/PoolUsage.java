package io.ashlar.controller.placement;

import io.ashlar.controller.directory.NodeStatus;
import io.ashlar.controller.state.PoolState;

/** How full a pool is. The gaps between the levels keep warnings and moves from flapping. */
public enum PoolUsage {
  LOW(0),
  /** No optional move may bring a pool to this level. */
  HIGH(75),
  /** Raises a warning, and new replicas prefer other nodes. */
  FILLING(80),
  /** Replicas move away. */
  CRITICAL(85),
  /** Raises the event and the alert for a full pool, and the finding for a full disk. */
  ALMOST_FULL(95),
  /** Writes and resyncs are about to fail. */
  FULL(99);

  private final int percent;

  PoolUsage(int percent) {
    this.percent = percent;
  }

  public int percent() {
    return percent;
  }

  /** Whether the pool would be at least this full with more data. */
  public boolean isReached(PoolState pool, long addedBytes) {
    return pool.totalBytes() > 0
        && (pool.totalBytes() - pool.freeBytes() + addedBytes) * 100 >= pool.totalBytes() * percent;
  }

  public boolean isReached(NodeStatus node) {
    return node.record().pools().stream().anyMatch(pool -> !pool.failed() && isReached(pool, 0));
  }
}
