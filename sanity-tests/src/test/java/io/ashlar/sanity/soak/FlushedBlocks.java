package io.ashlar.sanity.soak;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The writes that each block of a volume may hold: its last flushed one, or a later one. After a
 * loss was declared, also an earlier one. Thread-safe.
 */
public final class FlushedBlocks {
  static final int BLOCK_BYTES = 4096;

  /** Writes are numbered from 1. */
  record Write(int number, int firstBlock, int blocks) {
    byte[] data() {
      ByteBuffer data = ByteBuffer.allocate(blocks * BLOCK_BYTES);
      while (data.hasRemaining()) {
        data.putInt(number).putInt(firstBlock + data.position() / BLOCK_BYTES);
      }
      return data.array();
    }
  }

  private final int[] flushed;
  private final List<Write> writes = new ArrayList<>();
  private boolean lossDeclared;

  FlushedBlocks(int blocks) {
    flushed = new int[blocks];
  }

  synchronized Write begin(int firstBlock, int blocks) {
    writes.add(new Write(writes.size() + 1, firstBlock, blocks));
    return writes.getLast();
  }

  synchronized void flushed(Write write) {
    Arrays.fill(flushed, write.firstBlock, write.firstBlock + write.blocks, write.number);
  }

  /** Earlier writes may be read until {@link #settle}. */
  public synchronized void declareLoss() {
    lossDeclared = true;
  }

  /** Returns the number of blocks that are older than a flush, which a declared loss allows. */
  synchronized int check(byte[] image) {
    int older = 0;
    for (int block = 0; block < flushed.length; block++) {
      int number = writeIn(image, block);
      if (number < flushed[block]) {
        if (!lossDeclared) {
          throw new AssertionError(
              "block %d has write %d, but write %d was flushed, and no loss was declared"
                  .formatted(block, number, flushed[block]));
        }
        older++;
      }
    }
    return older;
  }

  /** The cluster has recovered, and what is left must not be lost again. */
  synchronized void settle(byte[] image) {
    for (int block = 0; block < flushed.length; block++) {
      flushed[block] = Math.min(flushed[block], writeIn(image, block));
    }
    lossDeclared = false;
  }

  /** 0 for a block of zeros. */
  private int writeIn(byte[] image, int block) {
    byte[] actual = Arrays.copyOfRange(image, block * BLOCK_BYTES, (block + 1) * BLOCK_BYTES);
    int number = ByteBuffer.wrap(actual).getInt();
    byte[] expected = new byte[BLOCK_BYTES];
    if (number > 0 && number <= writes.size()) {
      expected = new Write(number, block, 1).data();
    }
    if (!Arrays.equals(actual, expected)) {
      throw new AssertionError("block %d has data that was never written to it".formatted(block));
    }
    return number;
  }
}
