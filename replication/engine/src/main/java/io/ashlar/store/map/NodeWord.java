package io.ashlar.store.map;

import static io.ashlar.model.Invariants.check;

/**
 * A reference to an index page, packed into a long.
 *
 * <pre>
 * bits  0-31  disk page
 * bits 32-39  offset in it, in units of 16 bytes
 * bits 40-48  length, in units of 16 bytes
 * bits 49-63  blocks that hold data
 *
 * beyond the first region, bits 32-48 are instead:
 * bits 32-37  offset, in units of 64 bytes
 * bits 38-39  region
 * bits 40-46  length, in units of 64 bytes
 * bits 47-48  both set, which no length in the first region has
 * </pre>
 *
 * Disk page 0 marks special values: {@link #NONE} for an unmapped subtree, {@link #TOMBSTONES} for
 * one trimmed at the version stored with the reference, and {@link #LOST} for one whose parent was
 * corrupt.
 */
public final class NodeWord {
  public static final long NONE = 0;
  public static final long TOMBSTONES = 1L << 32;
  public static final long LOST = 2L << 32;

  /** The alignment of index pages and packed blocks. */
  public static final int UNIT_BYTES = 16;

  private static final int OFFSET_SHIFT = 32;
  private static final int LENGTH_SHIFT = 40;
  private static final int MAPPED_SHIFT = 49;
  private static final int UNITS_IN_PAGE = 256;
  private static final int LENGTH_UNITS_MAX = (1 << 9) - 1;
  private static final long FAR = 3L << 47;
  private static final int REGION_SHIFT = 38;
  private static final int FAR_UNIT_BYTES = 64;
  private static final int FAR_OFFSET_MASK = (1 << 6) - 1;
  private static final int FAR_LENGTH_MASK = (1 << 7) - 1;
  private static final int MAPPED_MAX = (1 << 15) - 1;

  private NodeWord() {}

  /** Units needed for this many bytes. */
  public static int units(int bytes) {
    return (bytes + UNIT_BYTES - 1) / UNIT_BYTES;
  }

  /**
   * @param offsetBytes from the beginning of the page {@code place}
   */
  public static long of(int place, int offsetBytes, int lengthBytes, int mappedBlocks) {
    int offset = offsetBytes / UNIT_BYTES;
    int length = lengthBytes / UNIT_BYTES;
    check(
        place != 0
            && offset < UNITS_IN_PAGE
            && length > 0
            && length < FAR >>> LENGTH_SHIFT
            && mappedBlocks <= MAPPED_MAX,
        "Invalid index page reference: page=%s offset=%s length=%s blocks=%s",
        place,
        offsetBytes,
        lengthBytes,
        mappedBlocks);
    return Integer.toUnsignedLong(place)
        | (long) offset << OFFSET_SHIFT
        | (long) length << LENGTH_SHIFT
        | (long) mappedBlocks << MAPPED_SHIFT;
  }

  /** The same in any region. Offset and length must have the page's {@link #alignment}. */
  public static long of(long pageNumber, int offsetBytes, int lengthBytes, int mappedBlocks) {
    long near = of((int) pageNumber, offsetBytes, lengthBytes, mappedBlocks);
    if (Place.regionOf(pageNumber) == 0) {
      return near;
    }
    check((offsetBytes | lengthBytes) % FAR_UNIT_BYTES == 0, "Unaligned index page");
    return Integer.toUnsignedLong((int) pageNumber)
        | (long) (offsetBytes / FAR_UNIT_BYTES) << OFFSET_SHIFT
        | (long) Place.regionOf(pageNumber) << REGION_SHIFT
        | (long) (lengthBytes / FAR_UNIT_BYTES) << LENGTH_SHIFT
        | FAR
        | (long) mappedBlocks << MAPPED_SHIFT;
  }

  /** Of the index pages that are stored in this disk page, in bytes. */
  public static int alignment(long pageNumber) {
    return Place.regionOf(pageNumber) == 0 ? UNIT_BYTES : FAR_UNIT_BYTES;
  }

  private static boolean isFar(long word) {
    return (word & FAR) == FAR;
  }

  public static long pageNumber(long word) {
    int region = isFar(word) ? (int) (word >>> REGION_SHIFT) & (Place.REGIONS - 1) : 0;
    return Place.pageNumber(region, (int) word);
  }

  /** Whether the reference points at a stored page. */
  public static boolean isNode(long word) {
    return (int) word != 0;
  }

  /** The page within its region. */
  public static int place(long word) {
    return (int) word;
  }

  public static int offsetBytes(long word) {
    return isFar(word)
        ? ((int) (word >>> OFFSET_SHIFT) & FAR_OFFSET_MASK) * FAR_UNIT_BYTES
        : ((int) (word >>> OFFSET_SHIFT) & (UNITS_IN_PAGE - 1)) * UNIT_BYTES;
  }

  public static int lengthBytes(long word) {
    return isFar(word)
        ? ((int) (word >>> LENGTH_SHIFT) & FAR_LENGTH_MASK) * FAR_UNIT_BYTES
        : ((int) (word >>> LENGTH_SHIFT) & LENGTH_UNITS_MAX) * UNIT_BYTES;
  }

  /** Data blocks in the subtree when the page was written. */
  public static int mappedBlocks(long word) {
    return isNode(word) ? (int) (word >>> MAPPED_SHIFT) : 0;
  }
}
