package io.ashlar.store.format;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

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
  public static ByteBuffer remove(ByteBuffer stored, long segmentSequence) {
    ByteBuffer page = stored.duplicate().order(ByteOrder.LITTLE_ENDIAN);
    CRC32C crc = new CRC32C();
    crc.update(page.slice(Integer.BYTES, page.limit() - Integer.BYTES));
    if (page.getInt(0) == (int) (crc.getValue() ^ segmentSequence)) {
      page.putInt(0, (int) crc.getValue());
    }
    return page;
  }
}
