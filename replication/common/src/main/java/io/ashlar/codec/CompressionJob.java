package io.ashlar.codec;

import static io.ashlar.model.Blocks.BLOCK_BYTES;

import io.ashlar.block.Codec;
import io.ashlar.block.Payload;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The compression of a large write, and its result. The loop creates and releases it; workers run
 * each of its tasks once. The input is not modified, since the front-end may resend it.
 */
public final class CompressionJob {
  private final Compressor algorithm;
  private final boolean expectsIncompressible;
  private final Payload plain;
  private final ByteBuffer from;

  /** Holds each compressed block at the offset of its input. */
  private final Payload output;

  private final ByteBuffer to;
  private final int[] storedBytes;

  /**
   * @param expectsIncompressible whether each task begins by trying only a sample of its blocks
   * @param plain whole blocks; one more count of it is held until the release
   * @param output as large; taken over
   */
  CompressionJob(
      Compressor algorithm, boolean expectsIncompressible, Payload plain, Payload output) {
    this.algorithm = algorithm;
    this.expectsIncompressible = expectsIncompressible;
    this.plain = plain.retain();
    this.from = plain.view();
    this.output = output;
    this.to = output.view();
    this.storedBytes = new int[plain.lengthBytes() / BLOCK_BYTES];
  }

  /** They share no state, so the result does not depend on their threads or their order. */
  public List<Runnable> tasks() {
    return WorkerTasks.split(storedBytes.length, this::compress);
  }

  private void compress(int first, int end, ByteBuffer scratch) {
    AdaptiveCompressor compressor =
        new AdaptiveCompressor(
            algorithm, new CompressibilityHeuristic(expectsIncompressible), scratch);
    for (int i = first; i < end; i++) {
      int at = i * BLOCK_BYTES;
      storedBytes[i] = compressor.compress(from, at);
      if (storedBytes[i] < BLOCK_BYTES) {
        to.put(at, scratch, 0, storedBytes[i]);
      }
    }
  }

  Codec codec() {
    return algorithm.codec();
  }

  /** 4096 if the block stays uncompressed. */
  int storedBytes(int index) {
    return storedBytes[index];
  }

  /** Holds each compressed block at the offset of its input. */
  ByteBuffer bytes() {
    return to;
  }

  public void release() {
    plain.release();
    output.release();
  }
}
