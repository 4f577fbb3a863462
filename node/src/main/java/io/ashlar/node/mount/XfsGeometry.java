package io.ashlar.node.mount;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;

/** The fields of an XFS superblock that a growth changes, and those that it must not. */
record XfsGeometry(UUID id, int blockBytes, int groupBlocks, long blocks, int groups) {
  /** The start of a superblock that holds them. */
  static final int BYTES = 92;

  private static final int MAGIC = 0x58465342;
  private static final int BLOCKS_OFFSET = 8;
  private static final int GROUPS_OFFSET = 88;

  static Optional<XfsGeometry> parse(ByteBuffer superblock) {
    XfsGeometry read =
        new XfsGeometry(
            new UUID(superblock.getLong(32), superblock.getLong(40)),
            superblock.getInt(4),
            superblock.getInt(84),
            superblock.getLong(BLOCKS_OFFSET),
            superblock.getInt(GROUPS_OFFSET));
    boolean valid =
        superblock.getInt(0) == MAGIC
            && read.blockBytes >= XfsLog.SECTOR_BYTES
            && read.groupBlocks > 0
            && read.groups == Math.ceilDiv(read.blocks, read.groupBlocks);
    return valid ? Optional.of(read) : Optional.empty();
  }

  boolean isGrowthOf(XfsGeometry before) {
    return id.equals(before.id)
        && blockBytes == before.blockBytes
        && groupBlocks == before.groupBlocks
        && blocks > before.blocks;
  }

  void writeTo(ByteBuffer superblock) {
    superblock.putLong(BLOCKS_OFFSET, blocks).putInt(GROUPS_OFFSET, groups);
  }
}
