package io.ashlar.protocol;

/**
 * Counters of one coordinator instance, for metrics and the simulation's summary. Loop thread only.
 */
public final class CoordinatorCounters {
  public long opened;
  public long removals;

  /** Evictions of members that were slow but alive; included in {@link #removals}. */
  public long slowRemovals;

  public long joins;
  public long joinsGivenUp;
  public long resyncExtents;
  public long blocksConverged;
  public long blocksRepaired;
  public long blocksRolledBack;

  /** How far a rollback has come through the volume. */
  public long rollbackPositionBytes;

  /** Blocks that a rollback has read from its snapshot. */
  public long rollbackBlocksRead;

  public long readsOverlappingWrites;
  public long uncertainSwaps;
}
