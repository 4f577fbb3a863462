package io.ashlar.store.map;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;

import java.util.OptionalLong;

/**
 * The disk usage of a map's blocks above a version, counted extent by extent. Updates keep it
 * current until another version is asked for. Loop thread only.
 */
public final class UnitCount {
  private final VolumeMap map;

  /** Of the blocks above {@code above} in the extents below {@code end}. */
  private long units;

  private long above;
  private long end;

  UnitCount(VolumeMap map) {
    this.map = map;
  }

  /** In units of 16 bytes; empty until {@link #countExtent} has covered the map. */
  public OptionalLong unitsAbove(long version) {
    return nextUncounted(version) < 0 ? OptionalLong.of(units) : OptionalLong.empty();
  }

  /** The next extent that {@link #unitsAbove} lacks, or -1. */
  public long nextUncounted(long version) {
    if (version != above) {
      above = version;
      restart();
    }
    long next = end == Long.MAX_VALUE ? -1 : map.nextStoredAbove(version, end);
    end = next < 0 ? Long.MAX_VALUE : next;
    return next;
  }

  /** Counts a pinned extent, unless the count has restarted since it was the next one. */
  public void countExtent(long extent) {
    if (extent != end) {
      return;
    }
    end++;
    Leaf leaf = map.leaf(extent);
    for (int i = 0; leaf != null && i < EXTENT_BLOCKS; i++) {
      if (Place.isData(leaf.place(i)) && leaf.version(i) > above) {
        units += leaf.liveUnits(i);
      }
    }
  }

  void changed(long extent, long version, int byUnits) {
    if (extent < end && version > above) {
      units += byUnits;
    }
  }

  /** Also needed when blocks leave the map unread. */
  void restart() {
    units = 0;
    end = 0;
  }
}
