package io.ashlar.node.attach;

/** How well a volume takes the kernel's dirty pages. */
enum Writeback {
  FLOWING,
  RATE_LIMITED,
  /** A pool with a replica is about to fill. */
  POOL_FILLING,
  /** The volume is stalled or blocked, or waits for space. */
  STOPPED;

  /** Whether its dirty pages may stay in memory for a long time. */
  boolean mayPinPages() {
    return this == POOL_FILLING || this == STOPPED;
  }
}
