package io.ashlar.store.map;

/** A disk's share of the cache, in pages of each kind. Clean pages may use either part. */
record CacheBudget(int leavesMax, int midsMax) {

  /** Interior pages get one quarter of the budget. */
  private static final int MIDS_SHARE = 4;

  static CacheBudget of(long bytes) {
    return new CacheBudget(
        (int) Math.max(16, (bytes - bytes / MIDS_SHARE) / Leaf.SLOT_BYTES),
        (int) Math.max(4, bytes / MIDS_SHARE / InteriorPage.SLOT_BYTES));
  }

  /**
   * The budget for dirty pages. It stops growing at a cache of 64 MiB, because the segments that
   * are reserved for a checkpoint must hold all pages that are dirty after a log replay.
   */
  CacheBudget forDirtyPages() {
    CacheBudget most = of(64L << 20);
    return leavesMax > most.leavesMax ? most : this;
  }

  /**
   * The budget for dirty pages where the reserve grows with them. Random writes dirty every
   * interior page, and each that does not fit costs them another 4.5 KiB.
   */
  CacheBudget forDirtyPagesOfLargeDisk() {
    return new CacheBudget(forDirtyPages().leavesMax, Math.min(2 * midsMax, 1 << 15));
  }

  long bytes() {
    return leafBytesMax() + midBytesMax();
  }

  long midBytesMax() {
    return (long) midsMax * InteriorPage.SLOT_BYTES;
  }

  long leafBytesMax() {
    return (long) leavesMax * Leaf.SLOT_BYTES;
  }
}
