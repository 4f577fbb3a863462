package io.ashlar.store.replica;

import io.ashlar.model.Address;
import io.ashlar.model.Snapshot;
import io.ashlar.model.Version;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.map.Keeper;
import io.ashlar.store.map.MapCache;
import io.ashlar.store.map.VersionWindow;
import io.ashlar.store.map.VolumeMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The redirect-on-write snapshots of one replica on one disk. A replaced block moves to the map of
 * the newest snapshot that contains it. A lookup tries the snapshot's map, then newer ones, then
 * the volume's; a first hit newer than the snapshot is a hole.
 *
 * <p>Invariant: each stored block is in exactly one map, determined by versions alone, so there are
 * no reference counts and moves need no log entries. Owned by the opening thread, then by the loop.
 */
public final class SnapshotChain implements Keeper {
  /**
   * A snapshot and its map. As a window, it has the versions of the buffered writes whose replaced
   * blocks it may receive.
   */
  public final class Layer implements VersionWindow {
    public final Snapshot snapshot;
    public final VolumeMap map;
    private boolean merging;

    private Lifetime lifetime;

    private Layer(Snapshot snapshot, Keeper older) {
      this.snapshot = snapshot;
      this.map = new VolumeMap(volume, snapshot.number(), older, this);
      this.lifetime =
          new Lifetime(Math.max(snapshot.version(), volume.highestVersion()), Long.MAX_VALUE);
    }

    public Lifetime lifetime() {
      return lifetime;
    }

    @Override
    public long floor() {
      return lifetime.after;
    }

    /** Later writes pass their blocks to the next snapshot. */
    @Override
    public long ceiling() {
      for (Layer newer : all.tailMap(snapshot.number(), false).values()) {
        if (!newer.merging) {
          return Math.min(lifetime.until, newer.lifetime.after);
        }
      }
      return lifetime.until;
    }

    /** Whether it was deleted and is being merged. */
    public boolean merging() {
      return merging;
    }
  }

  /**
   * The versions of the buffered writes that were applied while a snapshot existed.
   *
   * @param after exclusive
   * @param until inclusive
   */
  public record Lifetime(long after, long until) {}

  private final VolumeMap volume;
  private final Keeper atTimeOfWrite = new KeeperAtTimeOfWrite();
  private final TreeMap<Integer, Layer> all = new TreeMap<>();
  private final Map<Integer, Layer> byTag = new HashMap<>();
  private int highestNumber;
  private boolean keepsTombstones;

  SnapshotChain(MapCache cache, int replica) {
    this.volume = new VolumeMap(cache, replica, this);
  }

  VolumeMap volume() {
    return volume;
  }

  /** Oldest first, including those being merged. */
  public Collection<Layer> all() {
    return all.values();
  }

  /** The snapshot with this {@link Address} tag, or with this number's; null if there is none. */
  Layer get(int number) {
    return byTag.get(Address.tag(number));
  }

  /** The snapshots that are not deleted, oldest first. */
  List<Snapshot> active() {
    List<Snapshot> wanted = new ArrayList<>();
    for (Layer layer : all.values()) {
      if (!layer.merging) {
        wanted.add(layer.snapshot);
      }
    }
    return wanted;
  }

  /** Creates a snapshot and returns its empty map. */
  public VolumeMap add(Snapshot snapshot) {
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

          @Override
          public boolean keepsTombstones() {
            return keepsTombstones;
          }

          @Override
          public void retainTombstones(long firstBlock, long endBlock, long version, long by) {
            retainBelow(number, firstBlock, endBlock, version, by);
          }
        };
    Layer layer = new Layer(snapshot, older);
    all.put(number, layer);
    highestNumber = Math.max(highestNumber, number);
    byTag.put(Address.tag(number), layer);
    // While the map is empty, its count is complete without a scan.
    var _ = layer.map.count().nextUncounted(sharedUpTo(layer));
    return layer.map;
  }

  /** Marks a snapshot as deleted; it receives no more blocks. */
  public void markDeleted(int number) {
    Layer layer = get(number);
    if (!layer.merging) {
      layer.merging = true;
      layer.lifetime = new Lifetime(layer.lifetime.after, volume.highestVersion());
    }
  }

  /** Sets what a checkpoint with buffered writes has stored. */
  public void restoreLifetime(int number, Lifetime lifetime) {
    get(number).lifetime = lifetime;
  }

  /** Removes a snapshot and frees its remaining blocks. */
  void remove(int number) {
    Layer layer = byTag.remove(Address.tag(number));
    all.remove(layer.snapshot.number());
    layer.map.drop();
  }

  void drop() {
    all.values().forEach(layer -> layer.map.drop());
    all.clear();
    byTag.clear();
  }

  /** The newest undeleted snapshot below this number, or null. */
  Layer newestBelow(int number) {
    var entry = all.lowerEntry(number);
    while (entry != null && entry.getValue().merging) {
      entry = all.lowerEntry(entry.getKey());
    }
    return entry == null ? null : entry.getValue();
  }

  public Optional<Layer> newest() {
    return Optional.ofNullable(newestBelow(Integer.MAX_VALUE));
  }

  /** Blocks of this snapshot's map up to this version belong to an older snapshot too. */
  public long sharedUpTo(Layer layer) {
    Layer older = newestBelow(layer.snapshot.number());
    return older == null ? Version.NONE : older.snapshot.version();
  }

  /** The disk usage that deleting this snapshot would free; empty while its map is not counted. */
  public OptionalLong exclusiveUnits(Layer layer) {
    long shared = sharedUpTo(layer);
    return shared == Version.NONE
        ? OptionalLong.of(layer.map.storedUnits())
        : layer.map.count().unitsAbove(shared);
  }

  /** Whether a snapshot, deleted or not, may hold a block of this version. */
  public boolean hasAnySince(long version) {
    return all.descendingMap().values().stream().anyMatch(it -> it.snapshot.version() >= version);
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

  @Override
  public Keeper forBufferedWrites() {
    return atTimeOfWrite;
  }

  private final class KeeperAtTimeOfWrite implements Keeper {
    @Override
    public boolean isEmpty() {
      return all.isEmpty();
    }

    @Override
    public VolumeMap keeperOf(long version, long by) {
      if (all.isEmpty()) {
        return null;
      }
      for (Layer layer : all.descendingMap().values()) {
        if (by > layer.lifetime.after && by <= layer.lifetime.until) {
          return version <= layer.snapshot.version() ? layer.map : null;
        }
      }
      return null;
    }

    @Override
    public void retainTombstones(long firstBlock, long endBlock, long version, long by) {
      VolumeMap map = keepsTombstones ? keeperOf(version, by) : null;
      if (map != null) {
        map.addTombstones(firstBlock, endBlock, version);
      }
    }
  }

  public void setKeepsTombstones(boolean keeps) {
    keepsTombstones = keeps;
  }

  @Override
  public boolean keepsTombstones() {
    return keepsTombstones;
  }

  @Override
  public void retainTombstones(long firstBlock, long endBlock, long version, long by) {
    retainBelow(Integer.MAX_VALUE, firstBlock, endBlock, version, by);
  }

  private void retainBelow(int number, long firstBlock, long endBlock, long version, long by) {
    VolumeMap map =
        keepsTombstones && version != Version.NONE
            ? keeper(newestBelow(number), version, by)
            : null;
    if (map != null) {
      map.addTombstones(firstBlock, endBlock, version);
    }
  }

  /**
   * A late or resync write may be older than the newest snapshots. Those contain the new block, so
   * they are skipped.
   */
  private VolumeMap keeper(Layer newest, long version, long by) {
    Layer layer = newest;
    while (layer != null && by != 0 && layer.snapshot.version() >= by) {
      layer = newestBelow(layer.snapshot.number());
    }
    return layer != null && version <= layer.snapshot.version() ? layer.map : null;
  }

  /**
   * Other maps that the entry's block may have moved to, newest first. Blocks move only from the
   * volume to snapshots, and from snapshots to older ones.
   */
  public List<VolumeMap> candidateMaps(LogEntry entry) {
    return new ArrayList<>(candidates(entry, true).stream().map(layer -> layer.map).toList());
  }

  /**
   * The snapshots of {@link #candidateMaps}.
   *
   * @param exhaustive if false, the tag of a snapshot that is gone is taken for its number while
   *     numbers have not outgrown tags. That is exact if the snapshot has existed since the start
   */
  public List<Layer> candidates(LogEntry entry, boolean exhaustive) {
    List<Layer> layers = new ArrayList<>();
    Layer own = get(entry.snapshot());
    NavigableMap<Integer, Layer> older = all;
    if (own != null) {
      older = all.headMap(own.snapshot.number(), false);
    } else if (entry.snapshot() != 0 && !exhaustive && highestNumber <= Address.TAG_MAX) {
      older = all.headMap(entry.snapshot(), false);
    }
    for (Layer layer : older.descendingMap().values()) {
      if (layer.snapshot.version() >= entry.version()) {
        layers.add(layer);
      }
    }
    return layers;
  }

  /**
   * The maps of the snapshots from this version on that have the extent's interior page, newest
   * first.
   */
  public List<VolumeMap> mapsSince(long version, long extent) {
    List<VolumeMap> maps = new ArrayList<>();
    for (Layer layer : all.descendingMap().values()) {
      if (layer.snapshot.version() >= version && layer.map.midVersion(extent) != Version.NONE) {
        maps.add(layer.map);
      }
    }
    return maps;
  }

  /** The snapshot maps to search, in lookup order. */
  List<VolumeMap> from(int number) {
    List<VolumeMap> maps = new ArrayList<>();
    all.tailMap(get(number).snapshot.number(), true).values().forEach(layer -> maps.add(layer.map));
    return maps;
  }

  /** Data blocks that only snapshots reference. */
  public long mappedBlocks() {
    long blocks = 0;
    for (Layer layer : all.values()) {
      blocks += layer.map.mappedBlocks();
    }
    return blocks;
  }
}
