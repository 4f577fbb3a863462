package io.ashlar.codec;

import static io.ashlar.model.Blocks.BLOCK_BYTES;

import java.nio.ByteBuffer;

/** Compresses a block only if that saves at least an eighth of it. Confined to one thread. */
final class AdaptiveCompressor {
  /** Smaller savings are not worth the cost of decompression. */
  static final int STORED_BYTES_MAX = BLOCK_BYTES - BLOCK_BYTES / 8;

  private final Compressor algorithm;
  private final CompressibilityHeuristic heuristic;

  /** Scratch space for the output. */
  private final ByteBuffer compressed;

  AdaptiveCompressor(Compressor algorithm, CompressibilityHeuristic heuristic, ByteBuffer scratch) {
    this.algorithm = algorithm;
    this.heuristic = heuristic;
    this.compressed = scratch;
  }

  Compressor algorithm() {
    return algorithm;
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
