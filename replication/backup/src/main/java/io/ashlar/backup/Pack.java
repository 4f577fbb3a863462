package io.ashlar.backup;

import static io.ashlar.model.Blocks.BLOCK_BYTES;
import static io.ashlar.model.Invariants.require;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.block.BlockSeal;
import io.ashlar.block.Codec;
import io.ashlar.block.Payload;
import io.ashlar.model.Address;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntConsumer;

/**
 * The uncompressed content of a pack: runs of blocks as replicas store them. Big-endian.
 *
 * <pre>
 * run    u64 first block, u8 count (1 to 64), count entries, the stored bytes of its blocks
 * entry  u8 0                                       zeros
 *        u8 1                                       4096 plain bytes
 *        u8 2, u8 codec, u16 length                 compressed
 *        u8 3, u8 codec, u16 length, u32 key id, u64 version, 16-byte tag    encrypted
 * </pre>
 */
public final class Pack {
  /** A section is 1 GiB of a volume. All blocks of a pack are in one section. */
  public static final int SECTION_BLOCKS = 1 << 18;

  static final int BLOCKS_MAX = 1024;
  static final int RUN_BLOCKS_MAX = 64;

  private static final int OVERHEAD_BYTES_MAX = 9 + 32;
  private static final byte ZEROS = 0;
  private static final byte PLAIN = 1;
  private static final byte COMPRESSED = 2;
  private static final byte ENCRYPTED = 3;

  private Pack() {}

  /** The most that this many blocks can take. */
  public static int bytesFor(int blocks) {
    return blocks * (BLOCK_BYTES + OVERHEAD_BYTES_MAX);
  }

  /** Borrows the run, which may be addressed within a snapshot. */
  public static void append(ByteBuffer out, BlockRun run) {
    appendAsOne(out, List.of(run));
  }

  /** The pieces are adjacent. */
  static void appendAsOne(ByteBuffer out, List<BlockRun> pieces) {
    long first = Address.block(pieces.getFirst().firstBlock());
    long count = pieces.getLast().endBlock() - pieces.getFirst().firstBlock();
    require(count <= RUN_BLOCKS_MAX, "a run of %s blocks", count);
    out.putLong(first).put((byte) count);
    pieces.forEach(run -> appendEntries(out, run));
    for (BlockRun run : pieces) {
      if (run.payload() != null) {
        out.put(run.payload().view());
      }
    }
  }

  private static void appendEntries(ByteBuffer out, BlockRun run) {
    for (int i = 0; i < run.count(); i++) {
      switch (run.kinds()[i]) {
        case TOMBSTONE, UNMAPPED -> out.put(ZEROS);
        case DATA -> appendEntry(out, run.seal(i), run.versions()[i]);
        case CORRUPT ->
            throw BackupException.permanent(
                "block %d is corrupt on this replica", Address.block(run.firstBlock()) + i);
      }
    }
  }

  private static void appendEntry(ByteBuffer out, BlockSeal seal, long version) {
    if (seal == null) {
      out.put(PLAIN);
      return;
    }
    out.put(seal.keyId() == 0 ? COMPRESSED : ENCRYPTED)
        .put((byte) seal.codec().code())
        .putShort((short) seal.storedBytes());
    if (seal.keyId() != 0) {
      out.putInt(seal.keyId()).putLong(version).putLong(seal.tagHigh()).putLong(seal.tagLow());
    }
  }

  /** The runs, whose payloads are views of the buffer. They must ascend within the given blocks. */
  public static List<BlockRun> parse(ByteBuffer in, long fromBlock, long endBlock) {
    return parse(in, fromBlock, endBlock, _ -> {});
  }

  /**
   * @param ends gets the buffer's position after each run
   */
  static List<BlockRun> parse(ByteBuffer in, long fromBlock, long endBlock, IntConsumer ends) {
    List<BlockRun> runs = new ArrayList<>();
    int blocks = 0;
    try {
      while (in.hasRemaining()) {
        runs.add(parseRun(in, runs.isEmpty() ? fromBlock : runs.getLast().endBlock(), endBlock));
        ends.accept(in.position());
        blocks += runs.getLast().count();
        require(blocks <= BLOCKS_MAX, "too many blocks");
      }
      return runs;
    } catch (BufferUnderflowException | IllegalArgumentException | IllegalStateException invalid) {
      throw BackupException.damaged("a pack is corrupt at byte %d: %s", in.position(), invalid);
    }
  }

  /** Of bytes that this process has appended, in any order. */
  static BlockRun nextRun(ByteBuffer in) {
    return parseRun(in, 0, Long.MAX_VALUE);
  }

  private static BlockRun parseRun(ByteBuffer in, long fromBlock, long endBlock) {
    long first = in.getLong();
    int count = in.get();
    require(
        count > 0 && count <= RUN_BLOCKS_MAX && first >= fromBlock && first <= endBlock - count,
        "invalid run %s+%s",
        first,
        count);
    BlockKind[] kinds = new BlockKind[count];
    BlockSeal[] seals = new BlockSeal[count];
    long[] versions = new long[count];
    int bytes = 0;
    for (int i = 0; i < count; i++) {
      byte type = in.get();
      require(type >= ZEROS && type <= ENCRYPTED, "unknown entry type %s", type);
      kinds[i] = type == ZEROS ? BlockKind.UNMAPPED : BlockKind.DATA;
      if (type == COMPRESSED) {
        seals[i] = BlockSeal.compressed(Codec.ofCode(in.get()), in.getShort());
      } else if (type == ENCRYPTED) {
        Codec codec = Codec.ofCode(in.get());
        int length = in.getShort();
        int keyId = in.getInt();
        versions[i] = in.getLong();
        seals[i] = new BlockSeal(codec, length, keyId, in.getLong(), in.getLong());
      }
      bytes += type == ZEROS ? 0 : BlockSeal.lengthOf(seals[i]);
    }
    require(bytes <= in.remaining(), "truncated data");
    Payload payload = bytes == 0 ? null : Payload.unpooled(in.slice(in.position(), bytes));
    in.position(in.position() + bytes);
    boolean plain = Arrays.stream(seals).allMatch(Objects::isNull);
    return new BlockRun(first, kinds, versions, new int[count], plain ? null : seals, payload);
  }
}
