package io.ashlar.store.format;

import static io.ashlar.model.Invariants.check;
import static io.ashlar.store.format.Format.HEADER_CRC_OFFSET;
import static io.ashlar.store.format.Format.PAGE_BYTES;

import io.ashlar.model.NodeId;
import io.ashlar.store.DiskIdentity;
import io.ashlar.store.StoreOpenException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The root of a disk: one page, stored at offsets 0 and 64 KiB. The valid copy with the higher
 * generation wins. Immutable.
 *
 * <pre>
 * off size field          rule
 *   0    8 magic          "ASHLARDK"
 *   8    4 formatVersion  5; 6 if the checkpoint has a buffer section
 *  12    4 segmentBytes   multiple of 4096, 16 to 2^20 pages
 *  16    8 generation     grows with each change
 *  24    8 diskId         random, not 0
 *  32    4 segmentCount   at least 12
 *  36   24 reserved       zero
 *  60    4 crc32c         over the page without this field
 *  64    2 clusterBytes   1 to 64
 *  66   64 cluster        UTF-8, zero padded
 * 130    2 nodeBytes      1 to 128
 * 132  128 node           as above
 * 260    2 poolBytes      1 to 64
 * 262   64 pool           as above
 * 326  186 reserved       zero
 * 512    8 checkpointLsn  everything up to here is in the checkpoint; 0 if there is none yet
 * 520    4 pieces         of its record, 0 to 256
 * 524    4 runBytes       format 6: the last pieces hold this many bytes of runs; else zero
 * 528 3072 places         of each piece: page 4, length 4 (bits 30-31: region), crc32c 4
 * 3600 496 reserved       zero
 * </pre>
 */
public record Superblock(
    DiskIdentity identity,
    long generation,
    int segmentBytes,
    int segmentCount,
    Checkpoint checkpoint) {
  /**
   * The location of the last checkpoint record.
   *
   * @param lsn of the last batch it covers
   * @param buffered whether its record has a buffer section, which readers of format 5 would ignore
   * @param runBytes of the buffered map updates that follow the record, in pieces of their own
   */
  public record Checkpoint(long lsn, List<CheckpointPiece> pieces, boolean buffered, int runBytes) {
    public static final Checkpoint NONE = new Checkpoint(0, List.of(), false, 0);

    public long pages() {
      return pieces.stream().mapToLong(CheckpointPiece::pages).sum();
    }
  }

  /** "ASHLARDK" read as a little-endian number. */
  static final long MAGIC = 0x4B4452414C485341L;

  static final int CLUSTER_OFFSET = 64;
  static final int NODE_OFFSET = 130;
  static final int POOL_OFFSET = 260;
  static final int NODE_BYTES_MAX = 128;
  static final int CHECKPOINT_OFFSET = 512;
  public static final int PIECES_MAX = 256;
  private static final int PIECE_BYTES = 12;
  private static final int REGION_SHIFT = 30;

  public Superblock withNextGeneration() {
    return new Superblock(identity, generation + 1, segmentBytes, segmentCount, checkpoint);
  }

  /** The next generation, pointing at this checkpoint. */
  public Superblock withCheckpoint(Checkpoint next) {
    check(
        next.pieces.size() <= PIECES_MAX,
        "Too many checkpoint pieces for the superblock: %s",
        next.pieces.size());
    return new Superblock(identity, generation + 1, segmentBytes, segmentCount, next);
  }

  public Superblock withSegmentCount(int count) {
    return new Superblock(identity, generation, segmentBytes, count, checkpoint);
  }

  public int formatVersion() {
    return checkpoint.buffered ? Format.VERSION_WITH_BUFFER : Format.VERSION;
  }

  public int segmentPages() {
    return segmentBytes >>> Format.PAGE_SHIFT;
  }

  /** Bytes of the disk that the format uses. */
  long usedBytes() {
    return Format.bytesFor(segmentCount, segmentPages());
  }

  public void encode(ByteBuffer zeroedPage) {
    ByteBuffer page = Format.littleEndian(zeroedPage);
    page.putLong(0, MAGIC);
    page.putInt(8, formatVersion());
    page.putInt(12, segmentBytes);
    page.putLong(16, generation);
    page.putLong(24, identity.diskId());
    page.putInt(32, segmentCount);
    putName(page, CLUSTER_OFFSET, identity.cluster());
    putName(page, NODE_OFFSET, identity.node().value());
    putName(page, POOL_OFFSET, identity.pool());
    page.putLong(CHECKPOINT_OFFSET, checkpoint.lsn);
    page.putInt(CHECKPOINT_OFFSET + 8, checkpoint.pieces.size());
    page.putInt(CHECKPOINT_OFFSET + 12, checkpoint.runBytes);
    int at = CHECKPOINT_OFFSET + 16;
    for (CheckpointPiece piece : checkpoint.pieces) {
      page.putInt(at, piece.place());
      page.putInt(at + 4, piece.lengthBytes() | piece.region() << REGION_SHIFT);
      page.putInt(at + 8, piece.crc());
      at += PIECE_BYTES;
    }
    page.putInt(HEADER_CRC_OFFSET, Format.crcWithHole(page, 0, PAGE_BYTES, HEADER_CRC_OFFSET));
  }

  static boolean hasMagic(ByteBuffer page) {
    return Format.littleEndian(page).getLong(0) == MAGIC;
  }

  /** Whether this page is a superblock and its checksum is right. */
  public static boolean isValid(ByteBuffer source) {
    ByteBuffer page = Format.littleEndian(source);
    return page.getLong(0) == MAGIC
        && page.getInt(HEADER_CRC_OFFSET)
            == Format.crcWithHole(page, 0, PAGE_BYTES, HEADER_CRC_OFFSET);
  }

  /** The stored checksum, which identifies a valid superblock. */
  public static int checksumIn(ByteBuffer page) {
    return Format.littleEndian(page).getInt(HEADER_CRC_OFFSET);
  }

  /** Returns null if the magic or checksum is wrong. */
  public static Superblock decode(ByteBuffer source) throws StoreOpenException {
    if (!isValid(source)) {
      return null;
    }
    ByteBuffer page = Format.littleEndian(source);
    if (page.getInt(8) != Format.VERSION && page.getInt(8) != Format.VERSION_WITH_BUFFER) {
      throw new StoreOpenException(
          "the disk has format version %s, but this release reads versions %s and %s; run the"
              + " release that last wrote this disk",
          page.getInt(8), Format.VERSION, Format.VERSION_WITH_BUFFER);
    }
    DiskIdentity identity =
        new DiskIdentity(
            name(page, CLUSTER_OFFSET, DiskIdentity.NAME_BYTES_MAX),
            new NodeId(name(page, NODE_OFFSET, NODE_BYTES_MAX)),
            name(page, POOL_OFFSET, DiskIdentity.NAME_BYTES_MAX),
            page.getLong(24));
    return new Superblock(
        identity, page.getLong(16), page.getInt(12), page.getInt(32), checkpoint(page));
  }

  private static Checkpoint checkpoint(ByteBuffer page) {
    List<CheckpointPiece> pieces = new ArrayList<>();
    int count = Math.clamp(page.getInt(CHECKPOINT_OFFSET + 8), 0, PIECES_MAX);
    int at = CHECKPOINT_OFFSET + 16;
    for (int i = 0; i < count; i++) {
      int length = page.getInt(at + 4);
      pieces.add(
          new CheckpointPiece(
              page.getInt(at),
              length & ((1 << REGION_SHIFT) - 1),
              page.getInt(at + 8),
              length >>> REGION_SHIFT));
      at += PIECE_BYTES;
    }
    return new Checkpoint(
        page.getLong(CHECKPOINT_OFFSET),
        pieces,
        page.getInt(8) == Format.VERSION_WITH_BUFFER,
        page.getInt(CHECKPOINT_OFFSET + 12));
  }

  private static void putName(ByteBuffer page, int at, String name) {
    byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
    page.putShort(at, (short) bytes.length);
    page.put(at + 2, bytes);
  }

  private static String name(ByteBuffer page, int at, int bytesMax) {
    byte[] bytes = new byte[Math.min(bytesMax, Short.toUnsignedInt(page.getShort(at)))];
    page.get(at + 2, bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
