package io.ashlar.codec;

import io.ashlar.block.BlockRun;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The decompression of a large read. Its blocks lie decrypted in the result's payload, where the
 * workers expand each in place. The loop creates it, and ends it with {@link BlockDecoder#finish}.
 */
public final class DecompressionJob {
  private final Compressor algorithm;
  private final int[] offsets;
  private final int[] lengths;
  private int count;
  private BlockRun plain;
  private volatile boolean corrupt;

  DecompressionJob(Compressor algorithm, int blocksMax) {
    this.algorithm = algorithm;
    this.offsets = new int[blocksMax];
    this.lengths = new int[blocksMax];
  }

  /** Notes a compressed block in the result's payload. */
  void add(int offset, int lengthBytes) {
    offsets[count] = offset;
    lengths[count++] = lengthBytes;
  }

  boolean isEmpty() {
    return count == 0;
  }

  void setResult(BlockRun run) {
    plain = run;
  }

  /** Complete once all tasks have run, unless {@link #foundCorruption}. */
  BlockRun result() {
    return plain;
  }

  boolean foundCorruption() {
    return corrupt;
  }

  public List<Runnable> tasks() {
    ByteBuffer blocks = plain.payload().view();
    return WorkerTasks.split(
        count,
        (first, end, scratch) -> {
          for (int i = first; i < end; i++) {
            scratch.put(0, blocks, offsets[i], lengths[i]);
            if (!algorithm.decompress(scratch, 0, lengths[i], blocks, offsets[i])) {
              corrupt = true;
            }
          }
        });
  }
}
