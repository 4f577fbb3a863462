package io.ashlar.model;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;

import java.util.Arrays;
import java.util.List;

/**
 * The index of one extent at one instant: the blocks that the volume's map and each snapshot's map
 * hold. A stored block appears once, however many snapshots contain it.
 *
 * @param version the extent's version
 * @param layers the volume's, then those of snapshots that hold data or retained tombstones, newest
 *     first
 */
public record ExtentLayers(long version, List<Layer> layers) {
  /** The version of a block whose index page was lost. */
  public static final long LOST = -1;

  /**
   * One map's entries, by index in the extent.
   *
   * @param snapshot 0 for the volume
   * @param dataMask the blocks with data; other blocks may have a tombstone's version
   */
  public record Layer(int snapshot, long dataMask, long[] versions, int[] crcs) {}

  public boolean hasLostBlocks() {
    return layers.stream()
        .flatMapToLong(layer -> Arrays.stream(layer.versions))
        .anyMatch(each -> each == LOST);
  }

  /** The volume's content, from which {@link Content#rewindTo} reaches the snapshots'. */
  public Content current() {
    return new Content(layers);
  }

  /** The blocks in which the volume differs from a snapshot, as a mask. */
  public long changedSince(Snapshot snapshot) {
    Content past = current();
    past.rewindTo(snapshot);
    return past.differences(current());
  }

  /** The blocks of the volume whose data is newer than a version, as a mask. */
  public long writtenAfter(long version) {
    Content now = current();
    long mask = 0;
    for (int i = 0; i < EXTENT_BLOCKS; i++) {
      mask |= now.version(i) > version ? 1L << i : 0;
    }
    return mask;
  }

  /** The content of the volume or of one snapshot. Mutable, so that visiting all takes one pass. */
  public static final class Content {
    private final List<Layer> layers;
    private final long[] versions = new long[EXTENT_BLOCKS];
    private final int[] crcs = new int[EXTENT_BLOCKS];
    private long upTo = Long.MAX_VALUE;
    private int overlaid;

    private Content(List<Layer> layers) {
      this.layers = layers;
      overlayNext();
    }

    /** Becomes the content of an older snapshot. */
    public void rewindTo(Snapshot snapshot) {
      upTo = snapshot.version();
      while (overlaid < layers.size() && layers.get(overlaid).snapshot >= snapshot.number()) {
        overlayNext();
      }
    }

    private void overlayNext() {
      Layer layer = layers.get(overlaid++);
      for (long left = layer.dataMask; left != 0; left &= left - 1) {
        int index = Long.numberOfTrailingZeros(left);
        versions[index] = layer.versions[index];
        crcs[index] = layer.crcs[index];
      }
    }

    /** 0 for a hole. */
    public long version(int index) {
      return versions[index] <= upTo ? versions[index] : Version.NONE;
    }

    public int crc(int index) {
      return version(index) == Version.NONE ? 0 : crcs[index];
    }

    public long differences(Content other) {
      long mask = 0;
      for (int i = 0; i < EXTENT_BLOCKS; i++) {
        if (version(i) != other.version(i) || crc(i) != other.crc(i)) {
          mask |= 1L << i;
        }
      }
      return mask;
    }
  }
}
