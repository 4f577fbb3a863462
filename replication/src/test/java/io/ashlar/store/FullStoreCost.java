package io.ashlar.store;

import io.ashlar.model.Blocks;
import io.ashlar.sim.DiskProfile;
import io.ashlar.sim.SimRng;
import java.io.IOException;
import java.util.function.LongUnaryOperator;

/**
 * Counts what a random 4 KiB write costs a full disk whose block map is five times its cache, after
 * the volume has been overwritten twice. The arguments are percentages of the capacity.
 */
public final class FullStoreCost {
  private static final long DISK_BYTES = 1L << 30;
  private static final int SEGMENT_BYTES = 4 << 20;
  private static final int DEPTH = 32;

  private FullStoreCost() {}

  public static void main(String[] arguments) throws IOException {
    for (String percent : arguments) {
      measure(Integer.parseInt(percent), false);
      measure(Integer.parseInt(percent), true);
    }
  }

  /**
   * @param skewed whether four fifths of the writes go to a fifth of the volume
   */
  private static void measure(int percent, boolean skewed) throws IOException {
    long cacheBytes = DISK_BYTES / 256 * percent / 100 / 5;
    try (ScaleRig rig = new ScaleRig(DISK_BYTES, SEGMENT_BYTES, DiskProfile.CLOUD, cacheBytes)) {
      int extents = (int) (rig.store.space().totalBytes() * percent / 100 / Blocks.EXTENT_BYTES);
      int blocks = extents * Blocks.EXTENT_BLOCKS;
      SimRng rng = new SimRng(1);
      LongUnaryOperator random = _ -> rng.nextInt(skewed && !rng.oneIn(4) ? blocks / 5 : blocks);
      rig.fill(extents, Blocks.EXTENT_BLOCKS);
      rig.writeBlocks(2L * blocks, 1, DEPTH, random);
      rig.disk.resetCounts();
      long begun = rig.events.now();
      double writes = blocks / 2.0;
      rig.writeBlocks(blocks / 2, 1, DEPTH, random);
      System.out.printf(
          "%d%% full, %s: %.2f disk requests and %.1f pages written for each write; %.0f a"
              + " second%n",
          percent,
          skewed ? "skewed" : "uniform",
          (rig.disk.reads + rig.disk.writes) / writes,
          rig.disk.writtenBytes / writes / Blocks.BLOCK_BYTES,
          writes * 1e9 / (rig.events.now() - begun));
    }
  }
}
