package io.ashlar.wire;

import io.ashlar.model.Snapshot;
import java.util.List;
import java.util.SortedMap;

/** The messages that compare in-sync replicas; see docs/internals/protocol.md. */
public sealed interface Comparison extends Message {

  /**
   * Asks for the digests of the next window with data.
   *
   * @param extents the window's size and alignment, a multiple of {@link Compared#GROUP_EXTENTS}
   * @param snapshots those to digest beside the volume, oldest first
   */
  record Compare(long request, int epoch, long fromExtent, int extents, List<Snapshot> snapshots)
      implements Comparison {
    public static final int EXTENTS_MAX = 4096;
  }

  /**
   * @param end the extent after the window
   * @param digests by the first extent of each group that has data
   */
  record Compared(long request, long end, SortedMap<Long, Long> digests) implements Comparison {
    public static final int GROUP_EXTENTS = 4;
  }
}
