package io.ashlar.store.gc;

import io.ashlar.model.Blocks;
import io.ashlar.store.format.Format;
import io.ashlar.store.map.MapCache;
import io.ashlar.store.segment.SegmentReserve;
import io.ashlar.store.segment.Segments;

/** Sizes a disk's buffer of map updates. Stateless. */
public final class BufferLimits {
  /** A start reads this much in about a second from a cloud disk. */
  private static final long BYTES_MAX = 128 << 20;

  /** Replaced blocks count as live until their merge, so the buffer shrinks as the disk fills. */
  private static final int FREE_BLOCKS_PER_UPDATE = 4;

  private BufferLimits() {}

  /**
   * Aims at one update for each leaf.
   *
   * @param nodeBytes the heap that the node allows
   */
  public static void apply(
      MapCache cache, Segments segments, long mappedBlocks, long freeBlocks, long nodeBytes) {
    long updates =
        Math.min(
            Math.max(mappedBlocks / Blocks.EXTENT_BLOCKS, segments.segmentPages()),
            freeBlocks / FREE_BLOCKS_PER_UPDATE);
    // Each checkpoint stores the buffer, and only a large disk's reserve grows with it.
    long segmentBytes = (long) segments.segmentPages() * Format.PAGE_BYTES;
    long storable = segments.isLarge() ? Math.min(BYTES_MAX, 2 * segmentBytes) : segmentBytes / 4;
    // Space that a lost index page has leaked is released only while the buffer is empty.
    boolean off =
        nodeBytes == 0
            || updates < segments.segmentPages() / 4
            || segments.freeCount() <= SegmentReserve.GC.segments(segments)
            || segments.indexPagesLost();
    cache
        .bufferBudget()
        .setLimits(
            off ? 0 : updates, Math.min(Math.min(storable, nodeBytes), cache.shareBytes() / 2));
  }
}
