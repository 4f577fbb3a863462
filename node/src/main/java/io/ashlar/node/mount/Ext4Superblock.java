package io.ashlar.node.mount;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.BitSet;
import java.util.zip.CRC32C;

/**
 * Decides from the primary superblock what an unmounted ext4 needs. The offsets are those of {@code
 * struct ext4_super_block}. dumpe2fs is no alternative: it refuses a superblock with a bad
 * checksum.
 */
final class Ext4Superblock {
  static final int BYTES = 1024;
  static final String INVALID = "the ext4 superblock is invalid";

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
  private static final int UUID = 0x68;
  private static final int RESERVED_GDT_BLOCKS = 0xce;
  private static final int DESCRIPTOR_SIZE = 0xfe;
  private static final int FIRST_META_BG = 0x104;
  private static final int BLOCKS_HIGH = 0x150;
  private static final int ERROR_COUNT = 0x194;
  private static final int CHECKSUM = 0x3fc;

  /** In {@code struct ext4_group_desc}. */
  private static final int GROUP_FLAGS = 0x12;

  private static final int GROUP_BLOCK_UNINIT = 2;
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
      throw new IOException(INVALID);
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

  long groupBytes() {
    return u32(BLOCKS_PER_GROUP) * blockBytes();
  }

  /** The bytes from the device's start that hold this and the contiguous group descriptors. */
  long descriptorsEnd() {
    return (1 + Math.ceilDiv(contiguousGroups(), descriptorsPerBlock())) * blockBytes();
  }

  /** An online resize can add groups whose descriptors lie elsewhere. */
  private long contiguousGroups() {
    long groups = Math.ceilDiv(blocks(), u32(BLOCKS_PER_GROUP));
    if (!has(RO_COMPAT, RO_COMPAT_METADATA_CSUM) || blockBytes() == BYTES) {
      return 0;
    }
    return has(INCOMPAT, INCOMPAT_META_BG)
        ? Math.min(groups, u32(FIRST_META_BG) * descriptorsPerBlock())
        : groups;
  }

  /** The groups in which no block was ever allocated, from the device's first bytes. */
  BitSet untouchedGroups(InputStream device) throws IOException {
    BitSet untouched = new BitSet();
    device.skipNBytes(blockBytes());
    byte[] descriptor = new byte[(int) (blockBytes() / descriptorsPerBlock())];
    for (int group = 0; group < contiguousGroups(); group++) {
      if (device.readNBytes(descriptor, 0, descriptor.length) < descriptor.length) {
        break;
      }
      untouched.set(group, (descriptor[GROUP_FLAGS] & GROUP_BLOCK_UNINIT) != 0);
    }
    return untouched;
  }

  /** The second block group holds the first backup. */
  boolean hasBackup() {
    return blocks() > u32(BLOCKS_PER_GROUP);
  }

  /** Whether this is an intact copy of the other, from after the last mount. */
  boolean isRecentCopyOf(Ext4Superblock primary) {
    return !isTorn()
        && u32(MOUNT_TIME) == primary.u32(MOUNT_TIME)
        && bytes.slice(UUID, 16).equals(primary.bytes.slice(UUID, 16));
  }

  /** The tools update the superblock field by field, so a kill can leave a stale checksum. */
  boolean isTorn() {
    return has(RO_COMPAT, RO_COMPAT_METADATA_CSUM) && checksum(bytes) != bytes.getInt(CHECKSUM);
  }

  /** As resize2fs writes it when it begins. */
  byte[] withErrorFlag() {
    ByteBuffer copy =
        ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN).put(0, bytes, 0, BYTES);
    copy.putShort(STATE, (short) (u16(STATE) | STATE_ERRORS));
    byte[] content = new byte[BYTES];
    copy.putInt(CHECKSUM, checksum(copy)).get(0, content);
    return content;
  }

  private static int checksum(ByteBuffer superblock) {
    CRC32C crc = new CRC32C();
    crc.update(superblock.slice(0, CHECKSUM));
    return ~(int) crc.getValue();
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
