package io.ashlar.model;

/** The space that a disk holds back for the index of blocks that are not yet written. */
public final class IndexReserve {
  /** The worst-case index overhead of a block, in 256ths of a block. */
  public static final int UNITS_PER_BLOCK = 14;

  private IndexReserve() {}

  /**
   * The part of a disk's or pool's size that is neither free nor data. It shrinks as data grows.
   */
  public static long bytes(long totalBytes, long freeBytes) {
    return Math.clamp(freeBytes / 256 * UNITS_PER_BLOCK, 0, Math.max(0, totalBytes - freeBytes));
  }
}
