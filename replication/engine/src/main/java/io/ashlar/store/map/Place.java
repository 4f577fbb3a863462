package io.ashlar.store.map;

/**
 * The disk location of a block, packed into a long.
 *
 * <pre>
 * bits  0-31  disk page
 * bits 32-39  offset in it, in units of 16 bytes; 0 for what fills a page
 * bits 40-41  region: bits 32 and 33 of the page number
 * </pre>
 *
 * A packed block may cross a page boundary. Pages 0 and 1 of a region never hold a block.
 */
public final class Place {
  /** The regions of 16 TiB that a disk can have. */
  public static final int REGIONS = 4;

  /** No data. */
  public static final long NONE = 0;

  /** Unknown, because the block's index page was corrupt. */
  public static final long LOST = 1;

  private static final int UNIT_SHIFT = 32;
  private static final int REGION_SHIFT = 40;
  private static final int UNITS_IN_PAGE = 256;

  /** The size of a block's entries in its batch and the summary. */
  private static final int UNITS_OF_ENTRIES = 6;

  private Place() {}

  /** In the first region. */
  public static long of(int page, int offsetBytes) {
    return of(pageNumber(0, page), offsetBytes);
  }

  public static long of(long pageNumber, int offsetBytes) {
    return ofUnit(pageNumber, offsetBytes / NodeWord.UNIT_BYTES);
  }

  static long ofUnit(long pageNumber, int unit) {
    return Integer.toUnsignedLong((int) pageNumber)
        | (long) unit << UNIT_SHIFT
        | (long) regionOf(pageNumber) << REGION_SHIFT;
  }

  /** The number on the disk of a page within a region of 16 TiB. */
  public static long pageNumber(int region, int page) {
    return (long) region << Integer.SIZE | Integer.toUnsignedLong(page);
  }

  public static long pageNumber(long place) {
    return pageNumber(region(place), (int) place);
  }

  public static int regionOf(long pageNumber) {
    return (int) (pageNumber >>> Integer.SIZE);
  }

  static int region(long place) {
    return (int) (place >>> REGION_SHIFT);
  }

  /** The page within its region. */
  public static int page(long place) {
    return (int) place;
  }

  public static int offsetBytes(long place) {
    return unit(place) * NodeWord.UNIT_BYTES;
  }

  static int unit(long place) {
    return (int) (place >>> UNIT_SHIFT) & (UNITS_IN_PAGE - 1);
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
