package io.ashlar.model;

/**
 * A block of a volume, or of one of its snapshots, in one number. The blocks of the volume itself
 * are their own addresses; neighbours have neighbouring addresses.
 *
 * <pre>
 * bits  0-39  block
 * bits 40-62  tag of the snapshot; 0: the volume as it is now
 * </pre>
 *
 * A tag is the low 23 bits of a snapshot's number. The snapshots of a volume have distinct tags, so
 * a tag identifies one, but only numbers tell their order.
 *
 * <p>An address divided by the blocks of an extent is the address of an extent in the same way.
 */
public final class Address {
  public static final int SNAPSHOT_SHIFT = 40;
  private static final long BLOCK_MASK = (1L << SNAPSHOT_SHIFT) - 1;

  /** Releases before feature level 7 know no higher snapshot number. */
  public static final int TAG_MAX = (1 << 23) - 1;

  private Address() {}

  public static int tag(int snapshot) {
    return snapshot & TAG_MAX;
  }

  /** Whether the address is in the snapshot with this number, or for 0 in the volume. */
  public static boolean isIn(long address, int snapshot) {
    return snapshot(address) == tag(snapshot);
  }

  public static long of(int snapshot, long block) {
    return (long) tag(snapshot) << SNAPSHOT_SHIFT | block;
  }

  /** Address of an extent of a snapshot. */
  public static long ofExtent(int snapshot, long extent) {
    return (long) tag(snapshot) << (SNAPSHOT_SHIFT - Blocks.EXTENT_SHIFT) | extent;
  }

  /** The tag of the address's snapshot. */
  public static int snapshot(long address) {
    return (int) (address >>> SNAPSHOT_SHIFT);
  }

  public static long block(long address) {
    return address & BLOCK_MASK;
  }
}
