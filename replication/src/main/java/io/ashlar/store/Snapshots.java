package io.ashlar.store;

import io.ashlar.model.Snapshot;
import io.ashlar.store.map.Keeper;
import io.ashlar.store.map.MapCache;
import io.ashlar.store.map.VolumeMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The redirect-on-write snapshots of one replica on one disk. A replaced block moves to the map of
 * the newest snapshot that contains it. A lookup tries the snapshot's map, then newer ones, then
 * the volume's; a first hit newer than the snapshot is a hole.
 *
 * <p>Invariant: each stored block is in exactly one map, determined by versions alone, so there are
 * no reference counts and moves need no log entries. Owned by the opening thread, then by the loop.
 */
final class Snapshots implements Keeper {
  /** A snapshot and its map. */
  static final class Kept {
    final Snapshot snapshot;
    final VolumeMap map;
    private boolean folding;

    private Kept(Snapshot snapshot, VolumeMap map) {
      this.snapshot = snapshot;
      this.map = map;
    }

    /** Whether it was deleted and is being merged. */
    boolean folding() {
      return folding;
    }
  }

  private final MapCache cache;
  private final int replica;
  private final TreeMap<Integer, Kept> all = new TreeMap<>();

  Snapshots(MapCache cache, int replica) {
    this.cache = cache;
    this.replica = replica;
  }

  /** Oldest first, including those being merged. */
  Collection<Kept> all() {
    return all.values();
  }

  /** Null if there is no such snapshot. */
  Kept get(int number) {
    return all.get(number);
  }

  /** The snapshots that are not deleted, oldest first. */
  List<Snapshot> wanted() {
    List<Snapshot> wanted = new ArrayList<>();
    for (Kept kept : all.values()) {
      if (!kept.folding) {
        wanted.add(kept.snapshot);
      }
    }
    return wanted;
  }

  /** Creates a snapshot and returns its empty map. */
  VolumeMap add(Snapshot snapshot) {
    int number = snapshot.number();
    Keeper older =
        new Keeper() {
          @Override
          public boolean isEmpty() {
            return newestBelow(number) == null;
          }

          @Override
          public VolumeMap keeperOf(long version, long by) {
            return keeper(newestBelow(number), version, by);
          }
        };
    Kept kept = new Kept(snapshot, new VolumeMap(cache, replica, number, older));
    all.put(number, kept);
    return kept.map;
  }

  /** Marks a snapshot as deleted; it receives no more blocks. */
  void fold(int number) {
    all.get(number).folding = true;
  }

  /** Removes a snapshot and frees its remaining blocks. */
  void remove(int number) {
    all.remove(number).map.drop();
  }

  void drop() {
    all.values().forEach(kept -> kept.map.drop());
    all.clear();
  }

  /** The newest undeleted snapshot below this number, or null. */
  private Kept newestBelow(int number) {
    var entry = all.lowerEntry(number);
    while (entry != null && entry.getValue().folding) {
      entry = all.lowerEntry(entry.getKey());
    }
    return entry == null ? null : entry.getValue();
  }

  Optional<Kept> newest() {
    return Optional.ofNullable(newestBelow(Integer.MAX_VALUE));
  }

  /** Whether an older one may need what is in the map of this one. */
  boolean hasOlder(int number) {
    return newestBelow(number) != null;
  }

  @Override
  public boolean isEmpty() {
    return newestBelow(Integer.MAX_VALUE) == null;
  }

  @Override
  public VolumeMap keeperOf(long version, long by) {
    return all.isEmpty() ? null : keeper(newestBelow(Integer.MAX_VALUE), version, by);
  }

  /**
   * A late or resync write may be older than the newest snapshots. Those contain the new block, so
   * they are skipped.
   */
  private VolumeMap keeper(Kept newest, long version, long by) {
    Kept kept = newest;
    while (kept != null && by != 0 && kept.snapshot.version() >= by) {
      kept = newestBelow(kept.snapshot.number());
    }
    return kept != null && version <= kept.snapshot.version() ? kept.map : null;
  }

  /**
   * Other maps that the entry's block may have moved to, newest first. Blocks move only from the
   * volume to snapshots, and from snapshots to older ones.
   */
  List<VolumeMap> mayHave(LogEntry entry) {
    List<VolumeMap> maps = new ArrayList<>();
    var older = entry.snapshot() == 0 ? all : all.headMap(entry.snapshot(), false);
    for (Kept kept : older.descendingMap().values()) {
      if (kept.snapshot.version() >= entry.version()) {
        maps.add(kept.map);
      }
    }
    return maps;
  }

  /** The snapshot maps to search, in lookup order. */
  List<VolumeMap> from(int number) {
    List<VolumeMap> maps = new ArrayList<>();
    all.tailMap(number, true).values().forEach(kept -> maps.add(kept.map));
    return maps;
  }

  /** Data blocks that only snapshots reference. */
  long mappedBlocks() {
    long blocks = 0;
    for (Kept kept : all.values()) {
      blocks += kept.map.mappedBlocks();
    }
    return blocks;
  }
}
