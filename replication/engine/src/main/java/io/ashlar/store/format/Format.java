package io.ashlar.store.format;

import static io.ashlar.model.Blocks.BLOCK_BYTES;

import io.ashlar.store.map.Place;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * Constants of the format on disk. Source of truth: docs/internals/on-disk-format.md. Everything is
 * little-endian; reserved bytes are zero and checked.
 */
public final class Format {
  public static final int VERSION = 5;

  /** The format of a disk while it buffers map updates. */
  public static final int VERSION_WITH_BUFFER = 6;

  public static final int PAGE_BYTES = BLOCK_BYTES;
  public static final int PAGE_SHIFT = 12;

  public static final long SUPERBLOCK_A_OFFSET = 0;
  public static final long SUPERBLOCK_B_OFFSET = 64 << 10;

  /** Offset of the first segment. The space before it holds the superblocks or is reserved. */
  public static final long DATA_OFFSET = 1 << 20;

  public static final int DATA_PAGE = (int) (DATA_OFFSET >> PAGE_SHIFT);
  public static final int ENTRY_BYTES = 48;
  static final int HEADER_BYTES = 64;
  public static final int HEADER_CRC_OFFSET = 60;

  public static final int SEGMENT_PAGES_MAX = 1 << 20;

  public static final int SEGMENT_PAGES_MIN = 16;

  /** The eight segments that the space budget holds back, and four for data. */
  public static final int SEGMENTS_MIN = 12;

  /** A region has 16 TiB. Each is laid out like the first, with its segments from 1 MiB on. */
  private static final long PAGES_MAX = 1L << 32;

  private static final byte[] ZERO_PAGE = new byte[PAGE_BYTES];

  private Format() {}

  /** Zeroes the first pages of a buffer. */
  public static void zero(ByteBuffer buffer, int pages) {
    for (int i = 0; i < pages; i++) {
      buffer.put(i * PAGE_BYTES, ZERO_PAGE);
    }
  }

  /** The number of segments of this size in a region. */
  public static int segmentCountMax(int segmentPages) {
    return Math.toIntExact((PAGES_MAX - DATA_PAGE) / segmentPages);
  }

  /** The length of a disk with this many segments. */
  public static long bytesFor(int segments, int segmentPages) {
    int inRegion = segmentCountMax(segmentPages);
    long regions = (segments - 1L) / inRegion;
    return (regions * PAGES_MAX + DATA_PAGE + (segments - regions * inRegion) * segmentPages)
        << PAGE_SHIFT;
  }

  /** The segments that fit in a disk of this length. */
  public static int segmentsIn(long bytes, int segmentPages) {
    long pages = Math.min(bytes >>> PAGE_SHIFT, Place.REGIONS * PAGES_MAX);
    return Math.toIntExact(
        pages / PAGES_MAX * segmentCountMax(segmentPages)
            + Math.max(0, pages % PAGES_MAX - DATA_PAGE) / segmentPages);
  }

  /** Pages needed for this many bytes. */
  public static int pages(int bytes) {
    return (bytes + PAGE_BYTES - 1) >>> PAGE_SHIFT;
  }

  /** Pages that a header of {@link #HEADER_BYTES} and this many entries fill. */
  public static int pagesFor(int entries) {
    return pages(HEADER_BYTES + entries * ENTRY_BYTES);
  }

  /** A view of the whole buffer in the byte order of the format. */
  public static ByteBuffer littleEndian(ByteBuffer buffer) {
    return buffer.duplicate().clear().order(ByteOrder.LITTLE_ENDIAN);
  }

  /** CRC32C of a part of a buffer. */
  public static int crc(ByteBuffer buffer, int from, int length) {
    CRC32C crc = new CRC32C();
    crc.update(buffer.duplicate().clear().position(from).limit(from + length));
    return (int) crc.getValue();
  }

  /** CRC32C of a part of a buffer without the four bytes at {@code hole}. */
  static int crcWithHole(ByteBuffer buffer, int from, int length, int hole) {
    CRC32C crc = new CRC32C();
    ByteBuffer view = buffer.duplicate().clear();
    crc.update(view.slice(from, hole - from));
    crc.update(view.slice(hole + Integer.BYTES, from + length - hole - Integer.BYTES));
    return (int) crc.getValue();
  }

  public static boolean isZero(ByteBuffer buffer, int from, int length) {
    ByteBuffer view = buffer.duplicate().clear();
    for (int i = from; i < from + length; i++) {
      if (view.get(i) != 0) {
        return false;
      }
    }
    return true;
  }
}
