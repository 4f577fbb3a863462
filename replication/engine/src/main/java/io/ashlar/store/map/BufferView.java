package io.ashlar.store.map;

import io.ashlar.model.Version;
import java.util.BitSet;
import java.util.stream.LongStream;

/** The writes in an {@link UpdateBuffer} that change one map. Loop thread only. */
record BufferView(UpdateBuffer buffer, VersionWindow window) {
  /** The highest version of a write to the extent, or 0. */
  long extentVersion(long extent) {
    UpdateRun run = buffer.run(extent);
    if (run == null || !run.hasWrite(extent) || !overlaps(run)) {
      return Version.NONE;
    }
    long ceiling = window.ceiling();
    long highest = Version.NONE;
    for (MapUpdate update : buffer.updatesIn(extent)) {
      if (!update.isMove() && update.version() <= ceiling) {
        highest = update.version();
      }
    }
    return highest > window.floor() ? highest : Version.NONE;
  }

  /** The highest version of a write under the extent's interior page, or 0. */
  long midVersion(long extent) {
    UpdateRun run = buffer.run(extent);
    if (run == null || !overlaps(run)) {
      return Version.NONE;
    }
    long highest = run.highestWrite(0, Long.MAX_VALUE, window.ceiling());
    return highest > window.floor() ? highest : Version.NONE;
  }

  private boolean overlaps(UpdateRun run) {
    return run.mayHaveWrite(window.floor(), window.ceiling());
  }

  /** The first extent of a range with a write above this version, or -1. */
  long nextExtentAbove(long version, long firstExtent, long endExtent) {
    if (buffer.isEmpty()) {
      return -1;
    }
    long floor = Math.max(version, window.floor());
    long ceiling = window.ceiling();
    for (UpdateRun run : buffer.runsIn(firstExtent, endExtent)) {
      if (run.mayHaveWrite(floor, ceiling)) {
        long base = VolumeMap.firstExtentOf(run.number());
        int index =
            run.writtenExtents(floor, ceiling).nextSetBit((int) Math.max(0, firstExtent - base));
        if (index >= 0 && base + index < endExtent) {
          return base + index;
        }
      }
    }
    return -1;
  }

  /** The extents of one run and a range that have a write. */
  LongStream extents(UpdateRun run, long firstExtent, long endExtent) {
    return extents(
        run, run.writtenExtents(window.floor(), window.ceiling()), firstExtent, endExtent);
  }

  static LongStream extents(UpdateRun run, BitSet indexes, long firstExtent, long endExtent) {
    long base = VolumeMap.firstExtentOf(run.number());
    return indexes.stream()
        .mapToLong(index -> base + index)
        .filter(extent -> extent >= firstExtent && extent < endExtent);
  }
}
