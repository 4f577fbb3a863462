package io.ashlar.node.mount;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * Decides from the primary superblock what an unmounted ext4 needs. The offsets are those of {@code
 * struct ext4_super_block}. dumpe2fs is no alternative: it refuses a superblock with a bad
 * checksum.
 */
final class Ext4Superblock {
  static final int BYTES = 1024;

  private static final int BLOCKS_LOW = 0x4;
  private static final int LOG_BLOCK_SIZE = 0x18;
  private static final int BLOCKS_PER_GROUP = 0x20;
  private static final int INODES_PER_GROUP = 0x28;
  private static final int MOUNT_TIME = 0x2c;
  private static final int MAGIC = 0x38;
  private static final int STATE = 0x3a;
  private static final int CHECK_TIME = 0x40;
  private static final int INODE_SIZE = 0x58;
  private static final int INCOMPAT = 0x60;
  private static final int RO_COMPAT = 0x64;
  private static final int RESERVED_GDT_BLOCKS = 0xce;
  private static final int DESCRIPTOR_SIZE = 0xfe;
  private static final int BLOCKS_HIGH = 0x150;
  private static final int ERROR_COUNT = 0x194;
  private static final int CHECKSUM = 0x3fc;

  private static final int STATE_CLEAN = 1;
  private static final int STATE_ERRORS = 2;
  private static final int INCOMPAT_RECOVER = 0x4;
  private static final int INCOMPAT_META_BG = 0x10;
  private static final int INCOMPAT_64BIT = 0x80;
  private static final int RO_COMPAT_METADATA_CSUM = 0x400;

  /** Two bitmaps, a backup superblock, and the 50 data blocks that resize2fs wants in a group. */
  private static final int GROUP_BLOCKS_MIN = 53;

  /** resize2fs rounds down to the page size. */
  private static final long PAGE_BYTES_MAX = 64 << 10;

  private final ByteBuffer bytes;

  Ext4Superblock(byte[] content) throws IOException {
    bytes = ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
    if (content.length != BYTES
        || u16(MAGIC) != 0xef53
        || u32(LOG_BLOCK_SIZE) > 6
        || u32(BLOCKS_PER_GROUP) == 0
        || descriptorsPerBlock() == 0) {
      throw new IOException(
          "the ext4 superblock is invalid: restore a snapshot, or repair the volume with e2fsck");
    }
  }

  boolean needsReplay() {
    return has(INCOMPAT, INCOMPAT_RECOVER);
  }

  boolean isClean() {
    return u16(STATE) == STATE_CLEAN && !needsReplay() && !isTorn();
  }

  /**
   * resize2fs starts only on a file system that was checked since its last mount. It sets the error
   * flag while it works, without counting an error as the kernel does, and writes the size last.
   */
  boolean showsInterruptedResize(long deviceBytes) {
    return u32(CHECK_TIME) >= u32(MOUNT_TIME)
        && u32(ERROR_COUNT) == 0
        && !needsReplay()
        && (isTorn() || (has(STATE, STATE_ERRORS) && canGrowTo(deviceBytes)));
  }

  /** False if the extra space is too small for the metadata of another block group. */
  boolean canGrowTo(long deviceBytes) {
    long target = deviceBytes / PAGE_BYTES_MAX * PAGE_BYTES_MAX / blockBytes();
    long lastGroup = target % u32(BLOCKS_PER_GROUP);
    long inodeTable = u32(INODES_PER_GROUP) * u16(INODE_SIZE) / blockBytes();
    if (target > lastGroup && lastGroup < inodeTable + descriptorBlocks() + GROUP_BLOCKS_MIN) {
      target -= lastGroup;
    }
    return target > blocks();
  }

  /** The largest size whose group descriptors fit without relocating inode tables and data. */
  long growthLimitBytes() {
    return has(INCOMPAT, INCOMPAT_META_BG)
        ? Long.MAX_VALUE
        : descriptorBlocks() * descriptorsPerBlock() * u32(BLOCKS_PER_GROUP) * blockBytes();
  }

  /** The tools update the superblock field by field, so a kill can leave a stale checksum. */
  private boolean isTorn() {
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(0, CHECKSUM));
    return has(RO_COMPAT, RO_COMPAT_METADATA_CSUM)
        && ~(int) crc.getValue() != bytes.getInt(CHECKSUM);
  }

  /** In use and reserved. */
  private long descriptorBlocks() {
    return Math.ceilDiv(blocks(), u32(BLOCKS_PER_GROUP) * descriptorsPerBlock())
        + u16(RESERVED_GDT_BLOCKS);
  }

  private long descriptorsPerBlock() {
    return blockBytes() / (has(INCOMPAT, INCOMPAT_64BIT) ? Math.max(64, u16(DESCRIPTOR_SIZE)) : 32);
  }

  private long blocks() {
    return u32(BLOCKS_LOW) | (has(INCOMPAT, INCOMPAT_64BIT) ? u32(BLOCKS_HIGH) << 32 : 0);
  }

  private long blockBytes() {
    return 1024L << u32(LOG_BLOCK_SIZE);
  }

  private boolean has(int offset, int flag) {
    return (u16(offset) & flag) != 0;
  }

  private int u16(int offset) {
    return Short.toUnsignedInt(bytes.getShort(offset));
  }

  private long u32(int offset) {
    return Integer.toUnsignedLong(bytes.getInt(offset));
  }
}
