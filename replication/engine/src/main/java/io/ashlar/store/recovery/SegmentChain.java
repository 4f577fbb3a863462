package io.ashlar.store.recovery;

import io.ashlar.store.StoreOpenException;
import io.ashlar.store.format.EntryKind;
import io.ashlar.store.format.LogEntry;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Follows the links between foreground segments, in sequence order. Invariant: recovery replays a
 * prefix of the foreground writes. Behind a hole, as a lost cache device leaves it, a replica's
 * highest version would hide that it lacks older writes. Opening thread only.
 */
final class SegmentChain {
  private final long checkpointLsn;

  /** The LSN of each accepted segment's last batch. */
  private final Set<Long> ends = new HashSet<>();

  private long lastLinkedLsn;

  SegmentChain(long checkpointLsn) {
    this.checkpointLsn = checkpointLsn;
  }

  /**
   * Returns false for a segment behind a hole that a power loss explains. No sync has covered it.
   *
   * @throws StoreOpenException if the segment proves that the missing batches were durable
   */
  boolean accept(int segment, List<LogEntry> entries, boolean summarized)
      throws StoreOpenException {
    long previousLsn = -1;
    long lastLsn = 0;
    boolean followsSync = summarized;
    for (LogEntry entry : entries) {
      if (entry.isSegmentLink()) {
        previousLsn = entry.version();
      } else if (entry.kind() == EntryKind.BATCH) {
        lastLsn = entry.version();
      } else if (entry.followsSync()) {
        followsSync = true;
      }
    }
    if (previousLsn > checkpointLsn && !ends.contains(previousLsn)) {
      if (followsSync) {
        throw new StoreOpenException(
            "durable writes are missing from the log before segment %s. If the disk has a cache"
                + " device, attach it again; otherwise the disk's replicas must be rebuilt from"
                + " other nodes",
            segment);
      }
      return false;
    }
    ends.add(lastLsn);
    if (previousLsn >= 0) {
      lastLinkedLsn = lastLsn;
    }
    return true;
  }

  /** What the next segment links to; 0 if no segment since the checkpoint has a link. */
  long lastLinkedLsn() {
    return lastLinkedLsn;
  }
}
