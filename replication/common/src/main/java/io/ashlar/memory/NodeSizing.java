package io.ashlar.memory;

/**
 * How much memory a node daemon gets and needs; see "Node sizing" in docs/reference/limits.md.
 * Pure.
 */
public final class NodeSizing {
  private static final long MIB = 1 << 20;

  /** What the daemon needs besides its heap and the map cache: buffers, code and threads. */
  public static final long OFF_HEAP_BYTES = 512 * MIB;

  /** The live heap of a daemon without disks, with its bounded queues and backup jobs. */
  public static final long BASE_BYTES = 40 * MIB;

  /** The summaries that cleaning and scrubbing hold, page images, and the replay window. */
  public static final long DISK_BYTES = 6 * MIB;

  /** A row of the segment table, its copy in a checkpoint, and the defragmenter's notes. */
  public static final int SEGMENT_BYTES = 112;

  private NodeSizing() {}

  /** The default of the launcher, where there is no memory limit. */
  public static long defaultHeap(long machineBytes) {
    return Math.clamp(machineBytes / 16, 256 * MIB, 8192 * MIB);
  }

  /** The live heap for an empty disk. */
  public static long liveBytesFor(long diskBytes) {
    return DISK_BYTES + diskBytes / (64 * MIB) * SEGMENT_BYTES;
  }

  /** A third of the heap stays free for the collector, the map cache's objects and bursts. */
  public static long heapFor(long liveBytes) {
    return liveBytes / 2 * 3;
  }

  /** What to do about a heap that is too small for this need. */
  public static String remedy(long neededHeap) {
    long heap = Math.ceilDiv(neededHeap / 2 * 3, 128 * MIB) * 128;
    return "set node.heap (ASHLAR_HEAP) to %dm and allow the daemon %d MiB besides its map cache"
        .formatted(heap, heap + OFF_HEAP_BYTES / MIB);
  }
}
