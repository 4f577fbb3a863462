package io.ashlar.store.map;

/** The split of the cache's memory between leaves and interior pages, in pages. */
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

  long midBytesMax() {
    return (long) midsMax * InteriorPage.SLOT_BYTES;
  }

  long leafBytesMax() {
    return (long) leavesMax * Leaf.SLOT_BYTES;
  }
}
