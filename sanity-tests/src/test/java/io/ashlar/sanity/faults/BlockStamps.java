package io.ashlar.sanity.faults;

import static io.ashlar.model.Blocks.BLOCK_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.cluster.NbdExport;
import java.io.IOException;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * The expected content of a volume or snapshot, as one number for each block from which its bytes
 * follow. That keeps the model of a full pool in a few MiB.
 */
final class BlockStamps {
  private static final long HOLE = 0;
  private static final int READ_BLOCKS = 256;

  /** The random bytes of a block. The rest is zero, so blocks compress to different sizes. */
  private static final int[] LENGTHS = {0, 100, 1000, 2000, 2500, 3000, BLOCK_BYTES, BLOCK_BYTES};

  private final long[] stamps;

  BlockStamps(int blocks) {
    this(new long[blocks]);
  }

  private BlockStamps(long[] stamps) {
    this.stamps = stamps;
  }

  BlockStamps copy() {
    return new BlockStamps(stamps.clone());
  }

  int blocks() {
    return stamps.length;
  }

  boolean isHole(int block) {
    return stamps[block] == HOLE;
  }

  void write(int first, int count, RandomGenerator random) {
    for (int block = first; block < first + count; block++) {
      stamps[block] = random.nextLong(1, Long.MAX_VALUE);
    }
  }

  void trim(int first, int count) {
    Arrays.fill(stamps, first, first + count, HOLE);
  }

  byte[] bytes(int first, int count) {
    byte[] bytes = new byte[count * BLOCK_BYTES];
    for (int i = 0; i < count; i++) {
      if (!isHole(first + i)) {
        SplittableRandom random = new SplittableRandom(stamps[first + i]);
        byte[] head = new byte[LENGTHS[random.nextInt(LENGTHS.length)]];
        random.nextBytes(head);
        System.arraycopy(head, 0, bytes, i * BLOCK_BYTES, head.length);
      }
    }
    return bytes;
  }

  /** Reads every block. */
  void assertHeldBy(NbdExport export, String what) throws IOException {
    for (int first = 0; first < blocks(); first += READ_BLOCKS) {
      int count = Math.min(READ_BLOCKS, blocks() - first);
      byte[] actual = export.read((long) first * BLOCK_BYTES, count * BLOCK_BYTES);
      int offset = Arrays.mismatch(actual, bytes(first, count));
      assertThat(offset)
          .withFailMessage(
              "%s differs from the model at block %d", what, first + offset / BLOCK_BYTES)
          .isNegative();
    }
  }
}
