package io.ashlar.store.gc;

import io.ashlar.model.Blocks;
import io.ashlar.model.Version;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.map.Place;
import io.ashlar.store.map.VolumeMap;
import io.ashlar.store.replica.SnapshotChain;
import io.ashlar.store.replica.SnapshotChain.Layer;
import java.util.ArrayDeque;

/**
 * Selects the snapshot maps in which the cleaner looks for a replaced block. The block lies with
 * the newest snapshot before its replacement, so each version that a lookup finds narrows the
 * search. Every third lookup tries the oldest candidate, where a block that is often overwritten
 * lies.
 *
 * <p>A late write, a resync or a concurrent merge can defeat these shortcuts. Without them the
 * search goes from newest to oldest, as blocks do, and misses none. Loop thread only.
 */
final class SnapshotSearch {
  private final LogEntry entry;
  private final boolean exhaustive;

  /** Newest first. */
  private final ArrayDeque<Layer> candidates;

  private int lookups;

  SnapshotSearch(SnapshotChain snapshots, LogEntry entry, boolean exhaustive) {
    this.entry = entry;
    this.exhaustive = exhaustive;
    this.candidates = new ArrayDeque<>(snapshots.candidates(entry, exhaustive));
  }

  /** Narrows the search by a map that does not hold the entry's block. Its leaf must be cached. */
  void notIn(VolumeMap map) {
    long found = map.version(entry.block());
    if (exhaustive || found == Version.NONE) {
      return;
    }
    if (found > entry.version()) {
      while (!candidates.isEmpty() && candidates.peekFirst().snapshot.version() >= found) {
        candidates.removeFirst();
      }
    } else if (found == entry.version()) {
      candidates.clear(); // the block was rewritten elsewhere
    } else if (map.snapshot() != 0 && map.place(entry.block()) != Place.NONE) {
      candidates.clear(); // the snapshot would show the entry's version if it existed
    }
  }

  /** The next map to look in, or null if the block is dead. */
  VolumeMap next() {
    long extent = Blocks.extentOf(entry.block());
    while (!candidates.isEmpty()) {
      // A block of a snapshot moves only to the next older one.
      boolean fromOldest = !exhaustive && entry.snapshot() == 0 && lookups % 3 == 2;
      VolumeMap map = (fromOldest ? candidates.removeLast() : candidates.removeFirst()).map;
      if (exhaustive || map.extentVersion(extent) >= entry.version()) {
        lookups++;
        return map;
      }
    }
    return null;
  }
}
