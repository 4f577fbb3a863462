package io.ashlar.store.format;

import static io.ashlar.store.format.Format.HEADER_BYTES;
import static io.ashlar.store.format.Format.HEADER_CRC_OFFSET;
import static io.ashlar.store.format.Format.PAGE_BYTES;

import java.nio.ByteBuffer;

/**
 * The 64-byte header of a batch, followed by entries and payloads ({@link BatchLayout}). Immutable.
 *
 * <pre>
 * off size field            rule
 *   0    4 magic            0x42485341 ("ASHB")
 *   4    2 formatVersion    5
 *   6    2 headerPages      as many as header, entries and what is packed need
 *   8    4 entryCount       1 to 4094
 *  12    4 payloadPages     one for each BAD, META and DATA of 4096 bytes; or what NODE and CHECKPOINT need
 *  16    8 diskId           as in the superblock
 *  24    8 sequence         of the segment
 *  32    4 page             position of this header in its segment
 *  36    4 durablePage      everything of this segment before this page survived a sync
 *  40    8 generation       of the superblock when the segment was opened
 *  48    8 lsn              orders batches over all segments
 *  56    4 packedBytes      behind the entries
 *  60    4 headerCrc32c     over header and entries without this field
 * </pre>
 *
 * Disk id, sequence, generation and page bind a batch to its location, so stale bytes in a reused
 * segment never validate.
 */
public record BatchHeader(
    int headerPages,
    int entryCount,
    int payloadPages,
    long diskId,
    long sequence,
    int page,
    int durablePage,
    long generation,
    long lsn,
    int packedBytes) {
  static final int MAGIC = 0x42485341;
  static final int ENTRIES_MAX = (1 << 12) - 2;

  public int pages() {
    return headerPages + payloadPages;
  }

  /** Writes the header in front of the encoded entries, and checksums both. */
  public void encode(ByteBuffer into) {
    into.putInt(0, MAGIC);
    into.putShort(4, (short) Format.VERSION);
    into.putShort(6, (short) headerPages);
    into.putInt(8, entryCount);
    into.putInt(12, payloadPages);
    into.putLong(16, diskId);
    into.putLong(24, sequence);
    into.putInt(32, page);
    into.putInt(36, durablePage);
    into.putLong(40, generation);
    into.putLong(48, lsn);
    into.putInt(56, packedBytes);
    int crc = Format.crcWithHole(into, 0, entryOffset(entryCount), HEADER_CRC_OFFSET);
    into.putInt(HEADER_CRC_OFFSET, crc);
  }

  /**
   * Decodes the header at {@code at}, or returns null if it is invalid for that segment page. Does
   * not verify the checksum.
   */
  public static BatchHeader decode(
      ByteBuffer from, int at, long diskId, int page, int segmentPages) {
    if (from.getInt(at) != MAGIC || from.getShort(at + 4) != Format.VERSION) {
      return null;
    }
    BatchHeader header =
        new BatchHeader(
            Short.toUnsignedInt(from.getShort(at + 6)),
            from.getInt(at + 8),
            from.getInt(at + 12),
            from.getLong(at + 16),
            from.getLong(at + 24),
            from.getInt(at + 32),
            from.getInt(at + 36),
            from.getLong(at + 40),
            from.getLong(at + 48),
            from.getInt(at + 56));
    return header.diskId == diskId && header.page == page && header.fits(segmentPages)
        ? header
        : null;
  }

  /** Whether both batches belong to the same use of a segment. */
  public boolean sameSegmentAs(BatchHeader other) {
    return sequence == other.sequence && generation == other.generation;
  }

  private boolean fits(int segmentPages) {
    return entryCount >= 1
        && entryCount <= ENTRIES_MAX
        && packedBytes >= 0
        && packedBytes <= entryCount * PAGE_BYTES
        && headerPages == BatchLayout.headerPages(entryCount, packedBytes)
        && payloadPages >= 0
        && payloadPages <= segmentPages
        && page + pages() < segmentPages
        && sequence > 0;
  }

  /** Verifies the checksum of the header and entries at {@code at}. */
  public boolean checksumMatches(ByteBuffer from, int at) {
    ByteBuffer pages = Format.littleEndian(from.slice(at, headerPages * PAGE_BYTES));
    return Format.crcWithHole(pages, 0, entryOffset(entryCount), HEADER_CRC_OFFSET)
        == pages.getInt(HEADER_CRC_OFFSET);
  }

  public static int entryOffset(int index) {
    return HEADER_BYTES + index * Format.ENTRY_BYTES;
  }
}
