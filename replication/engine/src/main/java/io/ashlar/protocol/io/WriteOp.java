package io.ashlar.protocol.io;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.block.BlockSeal;
import io.ashlar.block.Payload;
import io.ashlar.codec.BlockEncoder;
import io.ashlar.codec.CompressionJob;
import io.ashlar.codec.EncodedBlocks;
import io.ashlar.protocol.peer.SlowReplicaDetector;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.Write;
import io.ashlar.wire.Message.WriteMode;
import io.ashlar.wire.Message.WriteRange;
import java.util.ArrayList;
import java.util.List;

/**
 * One write, trim or zero in the {@link WritePipeline}. It keeps its payload until all required
 * members have applied it, for retransmission after a reconnect. Loop thread only.
 */
public final class WriteOp {
  final ClientRequest client;
  final long firstBlock;
  final long blocks;
  private final boolean range;

  /**
   * Full blocks, encoded once issued. Null for a range, and for a sub-block write before its read.
   */
  private Payload data;

  /** The result of offloaded compression, if any, until the write is issued. */
  private CompressionJob compressed;

  private int[] crcs;
  private BlockSeal[] seals;
  private long version;
  private boolean issued;
  private boolean acknowledged;

  /** Whether it is to be durable; once it is acknowledged, whether it is. */
  boolean durable;

  /** The members that were sent it as an ordinary write. */
  long volatileMask;

  long appliedMask;

  /** Set when it is issued. */
  private SlowReplicaDetector.FanOut fanOut;

  /** Reads that returned this write's version before it was acknowledged. */
  final List<Runnable> parkedReads = new ArrayList<>();

  WriteOp(ClientRequest client, long firstBlock, long blocks) {
    this(client, firstBlock, blocks, false);
  }

  /**
   * @param partial whether it covers only part of a block; it is then always written as data
   */
  WriteOp(ClientRequest client, long firstBlock, long blocks, boolean partial) {
    this.client = client;
    this.firstBlock = firstBlock;
    this.blocks = blocks;
    this.range = client.isRange() && !partial;
  }

  /** Takes ownership of the payload. */
  void fill(Payload bytes) {
    data = bytes;
  }

  /** The compression to offload, or null if there is none. */
  CompressionJob compressionTask(BlockEncoder encoder) {
    return data == null ? null : encoder.compressionJob(data);
  }

  /** Takes ownership of the compressed blocks. */
  void compressed(CompressionJob blocks) {
    compressed = blocks;
  }

  boolean isRange() {
    return range;
  }

  long endBlock() {
    return firstBlock + blocks;
  }

  boolean overlaps(WriteOp other) {
    return firstBlock < other.endBlock() && other.firstBlock < endBlock();
  }

  /** The space credit needed from each member. */
  int creditBlocks() {
    return isRange() ? 0 : (int) blocks;
  }

  /** Versions consumed: one per block, or one for a range. */
  long versions() {
    return isRange() ? 1 : blocks;
  }

  /** Assigns versions and encodes the blocks. A version's bytes never change afterwards (I20). */
  void issue(long firstVersion, BlockEncoder encoder, long now) {
    version = firstVersion;
    issued = true;
    fanOut = new SlowReplicaDetector.FanOut(now);
    if (data != null) {
      EncodedBlocks encoded = encoder.seal(data, compressed, firstBlock, version);
      compressed = null;
      data = encoded.payload();
      crcs = encoded.crcs();
      seals = encoded.seals();
    }
  }

  SlowReplicaDetector.FanOut fanOut() {
    return fanOut;
  }

  boolean issued() {
    return issued;
  }

  long version() {
    return version;
  }

  long lastVersion() {
    return version + versions() - 1;
  }

  /** Version this op gives to a block of its range. */
  long versionOf(long block) {
    return isRange() ? version : version + (block - firstBlock);
  }

  void acknowledge() {
    acknowledged = true;
  }

  boolean acknowledged() {
    return acknowledged;
  }

  /** Builds the message for one member, with its own reference to the payload. */
  Message frame(long request, int epoch, long watermark, WriteMode mode) {
    if (isRange()) {
      return new WriteRange(request, epoch, watermark, firstBlock, blocks, version);
    }
    int count = (int) blocks;
    BlockKind[] kinds = new BlockKind[count];
    long[] versions = new long[count];
    for (int i = 0; i < count; i++) {
      kinds[i] = BlockKind.DATA;
      versions[i] = version + i;
    }
    BlockRun run = new BlockRun(firstBlock, kinds, versions, crcs, seals, data.retain());
    return new Write(request, epoch, watermark, mode, run);
  }

  void release() {
    if (compressed != null) {
      compressed.release();
      compressed = null;
    }
    if (data != null) {
      data.release();
      data = null;
    }
  }
}
