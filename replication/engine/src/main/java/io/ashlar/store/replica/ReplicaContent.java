package io.ashlar.store.replica;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.block.TailEntry;
import io.ashlar.model.Address;
import io.ashlar.model.Blocks;
import io.ashlar.model.CloneLink;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.Snapshot;
import io.ashlar.model.Version;
import io.ashlar.store.format.EntryKind;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.format.SnapshotStep;
import io.ashlar.store.map.BufferBudget;
import io.ashlar.store.map.MapCache;
import io.ashlar.store.map.MapUpdate;
import io.ashlar.store.map.Place;
import io.ashlar.store.map.VolumeMap;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The state machine that the log drives: a replica's block maps, metadata and progress as of the
 * last applied entry. Replay must produce the same state as live application. Owned by the opening
 * thread, then by the loop.
 */
public final class ReplicaContent {
  private final int number;
  private final VolumeMap map;
  private final SnapshotChain snapshots;
  private final BufferBudget buffering;
  private ReplicaMeta writtenMeta;
  private long watermark;
  private long durableVersion;
  private long flushedVersion;
  private boolean progressNoted;

  public ReplicaContent(int number, MapCache cache) {
    this.number = number;
    this.snapshots = new SnapshotChain(cache, number);
    this.map = snapshots.volume();
    this.buffering = cache.bufferBudget();
  }

  public int number() {
    return number;
  }

  /** The volume's current block map. */
  public VolumeMap map() {
    return map;
  }

  public SnapshotChain snapshots() {
    return snapshots;
  }

  /** The map of a snapshot, or with 0 the volume's; null if there is none. */
  public VolumeMap map(int snapshot) {
    if (snapshot == 0) {
      return map;
    }
    SnapshotChain.Layer kept = snapshots.get(snapshot);
    return kept == null ? null : kept.map;
  }

  /** The volume's map, then the snapshots' from oldest to newest. */
  public List<VolumeMap> maps() {
    List<VolumeMap> maps = new ArrayList<>(List.of(map));
    snapshots.all().forEach(kept -> maps.add(kept.map));
    return maps;
  }

  /** The maps that may now hold a DATA or BAD entry's block, most likely first. */
  public List<VolumeMap> candidateMaps(LogEntry entry) {
    List<VolumeMap> maps = new ArrayList<>();
    VolumeMap its = map(entry.snapshot());
    if (its != null) {
      maps.add(its);
    }
    maps.addAll(snapshots.candidateMaps(entry));
    return maps;
  }

  /**
   * The map that points at this location, or null if the block is dead. Blocks on a cache miss,
   * which is rare when the entry names the right map.
   */
  public VolumeMap owningMap(LogEntry entry, long place) {
    // The segment may have been reused for a newer version at the same location.
    return findMap(
        entry,
        each ->
            each.place(entry.block()) == place && each.version(entry.block()) == entry.version());
  }

  /** The first of the {@link #candidateMaps} that passes the test once its leaf is cached. */
  private VolumeMap findMap(LogEntry entry, Predicate<VolumeMap> test) {
    VolumeMap its = map(entry.snapshot());
    if (its != null && passes(its, entry, test)) {
      return its;
    }
    for (SnapshotChain.Layer layer : snapshots.candidates(entry, false)) {
      if (passes(layer.map, entry, test)) {
        return layer.map;
      }
    }
    return null;
  }

  private static boolean passes(VolumeMap map, LogEntry entry, Predicate<VolumeMap> test) {
    map.loadNow(entry.block(), entry.block() + 1);
    return test.test(map);
  }

  /** The last metadata in the log; null before the first. */
  public ReplicaMeta writtenMeta() {
    return writtenMeta;
  }

  public long watermark() {
    return watermark;
  }

  public long durableVersion() {
    return durableVersion;
  }

  public long flushedVersion() {
    return flushedVersion;
  }

  /** Applies an entry. Must be called in log order. */
  public void apply(LogEntry entry, long place) {
    VolumeMap to = map(entry.snapshot());
    long first = entry.block();
    long end = first + entry.count();
    switch (entry.kind()) {
      case PROGRESS -> applyProgress(entry);
      case SNAPSHOT -> applySnapshot(entry);
      case DATA, BAD, TOMBSTONE, UNMAPPED, EXTENTS -> {
        if (to != null) { // otherwise its snapshot was deleted
          apply(entry, to, first, end, place);
        }
      }
      case META, DELETE, BATCH, NODE, CHECKPOINT ->
          throw new IllegalArgumentException(entry.kind() + " does not change a map");
    }
  }

  private void apply(LogEntry entry, VolumeMap to, long first, long end, long place) {
    switch (entry.kind()) {
      case DATA, BAD -> {
        if (entry.version() == Version.NONE) { // already lost on the disk it was moved from
          to.putLost(first, Version.NONE);
        } else if (entry.kind() == EntryKind.DATA) {
          putAll(to, new LogEntry[] {entry}, 0, new long[] {place});
        } else {
          settleMoveOf(entry);
          to.put(first, entry.version(), place, entry.crc(), entry.seal());
        }
      }
      case TOMBSTONE -> {
        if (entry.flag()) {
          to.addTombstones(first, end, entry.version());
        } else {
          to.assign(first, end, entry.version());
        }
      }
      case EXTENTS -> to.raise(first, end, entry.version());
      default -> {
        if (entry.flag()) {
          to.forget(first, end);
        } else {
          to.assign(first, end, Version.NONE);
        }
      }
    }
  }

  /** Applies consecutive DATA entries of the volume. */
  public void applyAll(LogEntry[] entries, int from, long[] places) {
    putAll(map, entries, from, places);
  }

  private void putAll(VolumeMap to, LogEntry[] entries, int from, long[] places) {
    for (int i = 0; i < places.length; i++) {
      settleMoveOf(entries[from + i]);
    }
    to.putAll(entries, from, places);
  }

  /** A buffered move of the same version would hide the new copy, which may be a repair. */
  private void settleMoveOf(LogEntry entry) {
    MapUpdate move = map.buffer().moveOf(entry.block(), entry.version());
    if (move == null) {
      return;
    }
    map.buffer().merge(Blocks.extentOf(entry.block()));
    LogEntry anywhere = LogEntry.data(number, entry.block(), entry.version(), entry.crc(), null);
    if (findMap(anywhere, each -> map.buffer().mergeMove(move, each)) == null) {
      map.buffer().discard(move);
    }
  }

  /** Whether a replay leaves the entry in the buffer, and so needs no index page for it. */
  public boolean buffersInReplay(LogEntry entry) {
    return buffering.isOn()
        && entry.kind() == EntryKind.DATA
        && entry.snapshot() == 0
        && (entry.flag() || entry.version() > map.highestVersion());
  }

  private void applySnapshot(LogEntry entry) {
    int its = entry.snapshotNumber();
    SnapshotStep step = entry.snapshotStep();
    if (step == SnapshotStep.CREATED) {
      snapshots.add(new Snapshot(its, entry.version()));
    } else if (snapshots.get(its) != null) {
      if (step == SnapshotStep.DELETED) {
        snapshots.markDeleted(its);
      } else {
        snapshots.remove(its);
      }
    }
  }

  /** Applies an entry during recovery, matching moved blocks by version. */
  public void replay(LogEntry entry, long place) {
    boolean moved = entry.isBlock() && entry.flag();
    if (moved && entry.kind() == EntryKind.BAD) {
      VolumeMap map = owningMap(entry, entry.from());
      if (map != null) {
        map.move(entry.block(), entry.from(), place);
      }
    } else if (moved && buffersInReplay(entry)) {
      map.buffer().move(entry, place);
    } else if (moved) {
      var _ = findMap(entry, each -> each.moveVersion(entry, place));
    } else {
      apply(entry, place);
    }
  }

  /** Releases everything that a deleted replica held. */
  public void drop() {
    map.drop();
    snapshots.drop();
  }

  public void applyMeta(ReplicaMeta meta) {
    watermark = Math.max(watermark, meta.watermark());
    durableVersion = Math.max(durableVersion, meta.durableVersion());
    flushedVersion = Math.max(flushedVersion, meta.flushedVersion());
    writtenMeta = meta;
    if (CloneLink.isIn(meta)) {
      snapshots.setKeepsTombstones(true);
    }
  }

  /**
   * Also ends the retention of tombstones. Metadata without a source does not, because reads use
   * the source until that is durable on all disks.
   */
  public void expireTombstones(long upToVersion) {
    snapshots.setKeepsTombstones(false);
    map.letGo(upToVersion);
  }

  private void applyProgress(LogEntry entry) {
    watermark = Math.max(watermark, entry.version());
    durableVersion = Math.max(durableVersion, entry.count());
    flushedVersion = Math.max(flushedVersion, entry.first());
  }

  /** The written metadata with the latest progress, as a checkpoint stores it. */
  public ReplicaMeta currentMeta() {
    return writtenMeta.withProgress(watermark, durableVersion).withFlushedVersion(flushedVersion);
  }

  /** Returns true if a progress entry now needs to be queued. */
  public boolean noteProgress(long nextWatermark, long nextDurableVersion) {
    boolean grows = nextWatermark > watermark || nextDurableVersion > durableVersion;
    watermark = Math.max(watermark, nextWatermark);
    durableVersion = Math.max(durableVersion, nextDurableVersion);
    return needsEntry(grows);
  }

  /** Like {@link #noteProgress}. */
  public boolean noteFlushed(long version) {
    boolean grows = version > flushedVersion;
    flushedVersion = Math.max(flushedVersion, version);
    return needsEntry(grows);
  }

  private boolean needsEntry(boolean grows) {
    boolean first = grows && !progressNoted;
    progressNoted |= grows;
    return first;
  }

  public LogEntry takeProgress() {
    progressNoted = false;
    return LogEntry.progress(number, watermark, durableVersion, flushedVersion);
  }

  /** Resolves blocks of a snapshot. Their index pages must be cached in every map of the chain. */
  BlockLookup lookUpSnapshot(int snapshot, long firstBlock, int count) {
    BlockLookup.Builder found = new BlockLookup.Builder(Address.of(snapshot, firstBlock), count);
    long highest = snapshots.get(snapshot).snapshot.version();
    List<VolumeMap> kept = snapshots.from(snapshot);
    for (VolumeMap each : kept) {
      lookUpIn(each, highest, firstBlock, count, found);
    }
    lookUpIn(map, highest, firstBlock, count, found);
    if (snapshots.keepsTombstones()) {
      kept.forEach(each -> findTombstones(each, highest, firstBlock, count, found));
      findTombstones(map, highest, firstBlock, count, found);
    }
    return found.build();
  }

  /** A hole was trimmed if any of the maps has a tombstone that the snapshot includes (I32). */
  private static void findTombstones(
      VolumeMap from, long highest, long firstBlock, int count, BlockLookup.Builder found) {
    for (int i = 0; i < count; i++) {
      long block = firstBlock + i;
      if (found.isUnmapped(i)
          && from.place(block) == Place.NONE
          && from.version(block) <= highest) {
        found.take(i, from, block);
      }
    }
  }

  private void lookUpIn(
      VolumeMap from, long highest, long firstBlock, int count, BlockLookup.Builder found) {
    for (int i = 0; i < count; i++) {
      long block = firstBlock + i;
      if (found.isResolved(i)) {
        continue;
      }
      boolean data = from.place(block) != Place.NONE;
      if (data && from.version(block) <= highest) {
        found.take(i, from, block);
      } else if (data || from == map) {
        found.unmapped(i);
      }
    }
  }

  /** Adds a cached extent's blocks above a version to the tail. */
  void addAbove(long extent, long version, List<TailEntry> tail) {
    long first = extent * EXTENT_BLOCKS;
    BlockRun blocks = BlockLookup.in(map, first, EXTENT_BLOCKS).run();
    for (int i = 0; i < EXTENT_BLOCKS; i++) {
      if (blocks.versions()[i] > version) {
        boolean tombstone = blocks.kinds()[i] == BlockKind.TOMBSTONE;
        add(tail, new TailEntry(first + i, 1, blocks.versions()[i], tombstone));
      }
    }
  }

  /** Appends an entry, merging it with the previous one if possible. */
  static void add(List<TailEntry> tail, TailEntry next) {
    TailEntry last = tail.isEmpty() ? null : tail.getLast();
    boolean joins =
        last != null
            && last.tombstone() == next.tombstone()
            && last.endBlock() == next.firstBlock()
            && next.version() == last.version() + (last.tombstone() ? 0 : last.blocks());
    if (joins) {
      tail.set(
          tail.size() - 1,
          new TailEntry(
              last.firstBlock(), last.blocks() + next.blocks(), last.version(), last.tombstone()));
    } else {
      tail.add(next);
    }
  }
}
