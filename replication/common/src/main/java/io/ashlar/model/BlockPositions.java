package io.ashlar.model;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;

import java.util.Arrays;

/**
 * Where a replica stores the blocks of one extent. This is a hint for ordering reads: blocks can
 * move at any time, and are always read by address.
 *
 * @param pages for each block, a page number that is unique among the replica's disks, or {@link
 *     #NONE}
 * @param requestPages one request costs the disk as much as transferring this many pages
 */
public record BlockPositions(long[] pages, int requestPages) {
  /** The block has no data. */
  public static final long NONE = 0;

  /** Blocks are scattered if their runs on the disk are shorter on average. */
  private static final int RUN_BLOCKS_MIN = 8;

  public static BlockPositions none() {
    return new BlockPositions(new long[EXTENT_BLOCKS], 0);
  }

  /** Forgets the blocks outside the mask. */
  public BlockPositions only(long mask) {
    long[] kept = new long[EXTENT_BLOCKS];
    Arrays.setAll(kept, i -> (mask >>> i & 1) == 0 ? NONE : pages[i]);
    return new BlockPositions(kept, requestPages);
  }

  /** Takes the positions that it lacks from the layer below. */
  public BlockPositions over(BlockPositions below) {
    long[] merged = new long[EXTENT_BLOCKS];
    Arrays.setAll(merged, i -> pages[i] == NONE ? below.pages[i] : pages[i]);
    return new BlockPositions(merged, Math.max(requestPages, below.requestPages));
  }

  /** The blocks that have a position. */
  public long mask() {
    long mask = 0;
    for (int i = 0; i < EXTENT_BLOCKS; i++) {
      mask |= pages[i] == NONE ? 0 : 1L << i;
    }
    return mask;
  }

  /** Whether one request reads this block with the one before, at most across a batch header. */
  public boolean continues(int index) {
    if (index == 0 || pages[index - 1] == NONE) {
      return false;
    }
    long step = pages[index] - pages[index - 1];
    return step >= 0 && step <= 2;
  }

  /** The requests that reading the blocks takes. */
  public int runs() {
    int runs = 0;
    for (int i = 0; i < EXTENT_BLOCKS; i++) {
      runs += pages[i] == NONE || continues(i) ? 0 : 1;
    }
    return runs;
  }

  public boolean isScattered() {
    return runs() * RUN_BLOCKS_MIN > Long.bitCount(mask());
  }
}
