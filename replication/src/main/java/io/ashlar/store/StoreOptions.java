package io.ashlar.store;

/**
 * Tuning of one disk's engine.
 *
 * @param mapCacheBytes a soft limit on cached index pages, at least a few dozen KiB
 * @param largeEntries the number of queued blocks that starts a batch while another is in flight
 */
public record StoreOptions(long mapCacheBytes, ScrubPlan scrub, int largeEntries) {
  /** Large requests arrive in parts of 512 KiB. */
  private static final int LARGE_ENTRIES = 128;

  public static final StoreOptions DEFAULT = new StoreOptions(64L << 20, ScrubPlan.DEFAULT);

  public StoreOptions(long mapCacheBytes, ScrubPlan scrub) {
    this(mapCacheBytes, scrub, LARGE_ENTRIES);
  }
}
