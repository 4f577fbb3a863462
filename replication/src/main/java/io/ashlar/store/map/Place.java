package io.ashlar.store.map;

/**
 * The disk location of a block, packed into a long.
 *
 * <pre>
 * bits  0-31  disk page
 * bits 32-39  offset in it, in units of 16 bytes; 0 for what fills a page
 * </pre>
 *
 * A packed block may cross a page boundary. Pages 0 and 1 never hold a block.
 */
public final class Place {
  /** No data. */
  public static final long NONE = 0;

  /** Unknown, because the block's index page was corrupt. */
  public static final long LOST = 1;

  private static final int UNIT_SHIFT = 32;
  private static final int UNITS_IN_PAGE = 256;

  /** The size of a block's entries in its batch and the summary. */
  private static final int UNITS_OF_ENTRIES = 6;

  private Place() {}

  public static long of(int page, int offsetBytes) {
    return Integer.toUnsignedLong(page) | (long) (offsetBytes / NodeWord.UNIT_BYTES) << UNIT_SHIFT;
  }

  static long ofUnit(int page, int unit) {
    return Integer.toUnsignedLong(page) | (long) unit << UNIT_SHIFT;
  }

  public static int page(long place) {
    return (int) place;
  }

  public static int offsetBytes(long place) {
    return unit(place) * NodeWord.UNIT_BYTES;
  }

  static int unit(long place) {
    return (int) (place >>> UNIT_SHIFT);
  }

  /** Whether this is a real location. */
  public static boolean isData(long place) {
    return place != NONE && place != LOST;
  }

  /**
   * A block's live size in units of 16 bytes. Packed blocks are charged for their entries; for full
   * pages, the segment's payload capacity already allows for them.
   */
  public static int liveUnits(int storedBytes) {
    return storedBytes == UNITS_IN_PAGE * NodeWord.UNIT_BYTES
        ? UNITS_IN_PAGE
        : NodeWord.units(storedBytes) + UNITS_OF_ENTRIES;
  }
}
