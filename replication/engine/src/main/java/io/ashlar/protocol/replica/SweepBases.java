package io.ashlar.protocol.replica;

import io.ashlar.model.ChangedExtents;
import io.ashlar.model.ResyncMarks;
import io.ashlar.model.Version;

/**
 * The version up to which each of a target's extents is known to be right.
 *
 * @param fresh first and last extent of each range whose shard was lost
 * @param diverged whether even the blocks that a linked clone inherits may be wrong
 */
record SweepBases(long base, ResyncMarks marks, long[] fresh, boolean diverged) {
  /** The base of this extent, and where the next one begins. */
  ResyncMarks.Mark at(long extent) {
    return marks.covering(extent).orElseGet(() -> unmarked(extent));
  }

  private ResyncMarks.Mark unmarked(long extent) {
    for (int i = 0; i < fresh.length; i += 2) {
      if (extent < fresh[i]) {
        return new ResyncMarks.Mark(fresh[i], base);
      } else if (extent <= fresh[i + 1]) {
        return new ResyncMarks.Mark(fresh[i + 1] + 1, Version.NONE);
      }
    }
    return new ResyncMarks.Mark(ChangedExtents.END, base);
  }
}
