package io.ashlar.protocol.replica;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;

import io.ashlar.model.ExtentLayers;
import io.ashlar.model.Snapshot;
import java.util.Arrays;
import java.util.List;

/**
 * Digests what the volume and a list of snapshots show in an extent, as versions and checksums. The
 * result does not depend on which map stores a block, so it is the same before and after a merge,
 * and in a linked clone and a full copy. An extent of holes gives 0. Pure.
 *
 * <p>A stored block shows in a contiguous range of views. It adds its hash times the difference of
 * two weights, so adjacent ranges add up to the whole, and the cost grows with the stored blocks
 * rather than with the snapshots.
 */
final class ViewDigest {
  /** By view: the snapshots, oldest first, and then the volume. */
  private final long[] numbers;

  private final long[] versions;
  private final long[] weights;

  /**
   * @param snapshots oldest first
   */
  ViewDigest(List<Snapshot> snapshots) {
    int views = snapshots.size() + 1;
    numbers = new long[views];
    versions = new long[views];
    weights = new long[views + 1];
    for (int i = 0; i < snapshots.size(); i++) {
      numbers[i] = snapshots.get(i).number();
      versions[i] = snapshots.get(i).version();
    }
    numbers[views - 1] = Long.MAX_VALUE;
    versions[views - 1] = Long.MAX_VALUE;
    Arrays.setAll(weights, i -> mix(i + 1L));
  }

  long of(long extent, ExtentLayers index) {
    // By block, the views below this one are served by older layers.
    int[] firstViews = new int[EXTENT_BLOCKS];
    long digest = 0;
    for (ExtentLayers.Layer layer : index.layers().reversed()) {
      int endView =
          layer.snapshot() == 0 ? numbers.length : firstAtLeast(numbers, layer.snapshot() + 1L);
      for (long left = layer.dataMask(); left != 0; left &= left - 1) {
        int i = Long.numberOfTrailingZeros(left);
        long version = layer.versions()[i];
        int firstView = Math.max(firstViews[i], firstAtLeast(versions, version));
        if (firstView < endView) {
          long hash = mix(mix(mix(extent * EXTENT_BLOCKS + i + 1) ^ version) ^ layer.crcs()[i]);
          digest += hash * (weights[endView] - weights[firstView]);
        }
        firstViews[i] = endView;
      }
    }
    return digest;
  }

  /** The last element is higher than any value. */
  private static int firstAtLeast(long[] ascending, long value) {
    int low = 0;
    int high = ascending.length - 1;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (ascending[middle] < value) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Finaliser of SplitMix64: any bit of the input changes about half of the output. */
  static long mix(long z) {
    long a = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
    long b = (a ^ (a >>> 27)) * 0x94D049BB133111EBL;
    return b ^ (b >>> 31);
  }
}
