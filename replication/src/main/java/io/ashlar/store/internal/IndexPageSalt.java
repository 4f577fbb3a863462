package io.ashlar.store.internal;

import io.ashlar.store.format.Format;
import java.nio.ByteBuffer;

/**
 * Binds an index page to one use of its segment: the checksum is XORed with the segment's sequence.
 * A parent holds no checksum of its children, so an earlier version of a page at the same offset
 * would otherwise pass when the disk has lost a write. Stateless.
 */
public final class IndexPageSalt {
  private IndexPageSalt() {}

  /** Salts the encoded page at this offset of a little-endian buffer. */
  public static void add(ByteBuffer pages, int at, long segmentSequence) {
    pages.putInt(at, pages.getInt(at) ^ (int) segmentSequence);
  }

  /**
   * Removes the salt in place. A page from before feature level 6 stays valid, and one with another
   * salt stays invalid.
   */
  public static ByteBuffer remove(ByteBuffer page, long segmentSequence) {
    int crc = Format.crc(page, Integer.BYTES, page.limit() - Integer.BYTES);
    if (Format.littleEndian(page).getInt(0) == (crc ^ (int) segmentSequence)) {
      Format.littleEndian(page).putInt(0, crc);
    }
    return Format.littleEndian(page);
  }
}
