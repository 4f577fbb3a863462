package io.ashlar.store;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.model.Blocks;
import io.ashlar.model.ExtentLayers;
import java.util.Arrays;
import java.util.List;

/** Builds {@link ExtentLayers} from block runs. */
public final class Layers {
  private Layers() {}

  /**
   * @param run from the start of an extent, as a peek returns it
   */
  public static ExtentLayers.Layer of(int snapshot, BlockRun run) {
    long[] versions = Arrays.copyOf(run.versions(), Blocks.EXTENT_BLOCKS);
    long dataMask = 0;
    for (int i = 0; i < run.count(); i++) {
      boolean lost = run.kinds()[i] == BlockKind.CORRUPT;
      dataMask |= lost || run.kinds()[i] == BlockKind.DATA ? 1L << i : 0;
      versions[i] = lost ? ExtentLayers.LOST : versions[i];
    }
    return new ExtentLayers.Layer(
        snapshot, dataMask, versions, Arrays.copyOf(run.crcs(), Blocks.EXTENT_BLOCKS));
  }

  public static ExtentLayers withoutSnapshots(long version, BlockRun run) {
    return new ExtentLayers(version, List.of(of(0, run)));
  }
}
