package io.ashlar.codec;

import static io.ashlar.model.Blocks.BLOCK_BYTES;

import io.ashlar.block.Codec;
import java.nio.ByteBuffer;

/** Compresses a block only if that saves at least an eighth of it. Confined to one thread. */
final class AdaptiveCompressor {
  /** Smaller savings are not worth the cost of decompression. */
  static final int STORED_BYTES_MAX = BLOCK_BYTES - BLOCK_BYTES / 8;

  private final Compressor algorithm;
  private final CompressibilityHeuristic heuristic = new CompressibilityHeuristic();

  /** Scratch space for the output. */
  private final ByteBuffer compressed;

  AdaptiveCompressor(Compressor algorithm) {
    this.algorithm = algorithm;
    this.compressed = ByteBuffer.allocateDirect(algorithm.compressedBytesMax());
  }

  Codec codec() {
    return algorithm.codec();
  }

  /**
   * Returns the size of the output in {@link #compressed}, or 4096 if the block stays uncompressed.
   */
  int compress(ByteBuffer plain, int at) {
    if (!heuristic.shouldTry()) {
      return BLOCK_BYTES;
    }
    int bytes = algorithm.compress(plain, at, compressed);
    boolean saved = bytes <= STORED_BYTES_MAX;
    heuristic.tried(saved);
    return saved ? bytes : BLOCK_BYTES;
  }

  /** The last compressed block; valid until the next attempt. */
  ByteBuffer compressed() {
    return compressed;
  }
}
