package io.ashlar.store.map;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;
import static io.ashlar.model.Blocks.EXTENT_SHIFT;
import static io.ashlar.model.Invariants.check;

import io.ashlar.model.Version;
import io.ashlar.store.MappedBlock;
import io.ashlar.store.map.MapUpdate.Kind;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A replica's writes and moves that are in the log, and not yet in the leaves of its maps.
 *
 * <p>Invariants: the maps show each update as if it had been merged at once (I43), so the time of a
 * merge never matters, and a replay may choose another. Buffered writes ascend in version, which
 * therefore also tells what snapshots existed at each. Both the old and the new location of a block
 * count as live until the merge. Loop thread only.
 */
public final class UpdateBuffer {
  /** A run of this many updates is merged before its turn, because each lookup scans it. */
  private static final int CROWDED_UPDATES = 2048;

  private static final int RUN_BLOCKS = EXTENT_BLOCKS * InteriorPage.LEAVES;

  private final VolumeMap volume;
  private final Keeper keeper;
  private final MapCache cache;
  private final BufferBudget budget;
  private final TreeMap<Long, UpdateRun> runs = new TreeMap<>();
  private final SequencedSet<Long> crowded = new LinkedHashSet<>();

  private long additions;
  private long addedUnits;
  private int runsWithWrites;

  /** At least the version of every buffered move. */
  private long highestMove;

  // A lookup asks for each field of each block, so the last extent's updates stay decoded.
  private long listedExtent = -1;
  private List<MapUpdate> listed = List.of();

  UpdateBuffer(VolumeMap volume, Keeper keeper, MapCache cache) {
    this.volume = volume;
    this.keeper = keeper;
    this.cache = cache;
    this.budget = cache.bufferBudget();
  }

  VolumeMap volume() {
    return volume;
  }

  public boolean isEmpty() {
    return runs.isEmpty();
  }

  boolean hasWrites() {
    return runsWithWrites > 0;
  }

  /** The writes that may add a block. */
  long additions() {
    return additions;
  }

  long addedUnits() {
    return addedUnits;
  }

  /** Like {@link #additions}, in some extents. An interior page counts as evenly filled. */
  long additionsIn(long firstExtent, long endExtent) {
    long count = 0;
    for (UpdateRun run : runsIn(firstExtent, endExtent)) {
      long base = VolumeMap.firstExtentOf(run.number());
      long covered = Math.min(endExtent, base + InteriorPage.LEAVES) - Math.max(firstExtent, base);
      count += Math.ceilDiv(run.additions() * covered, InteriorPage.LEAVES);
    }
    return count;
  }

  // ---- lookups

  /** Null if nothing is buffered under the extent's interior page. */
  UpdateRun run(long extent) {
    return runs.isEmpty() ? null : runs.get(VolumeMap.midOf(extent));
  }

  Collection<UpdateRun> runsIn(long firstExtent, long endExtent) {
    return runs.isEmpty() || firstExtent >= endExtent
        ? List.of()
        : runs.subMap(VolumeMap.midOf(firstExtent), true, VolumeMap.midOf(endExtent - 1), true)
            .values();
  }

  /** In log order. */
  List<MapUpdate> updatesIn(long extent) {
    if (runs.isEmpty()) {
      return List.of();
    }
    if (extent != listedExtent) {
      UpdateRun run = run(extent);
      listed = run == null || !run.hasUpdate(extent) ? List.of() : run.list(extent, extent + 1);
      listedExtent = extent;
    }
    return listed;
  }

  /** The updates of some extents under one interior page, in log order. */
  public List<MapUpdate> updatesIn(long firstExtent, long endExtent) {
    UpdateRun run = run(firstExtent);
    return run == null ? List.of() : run.list(firstExtent, endExtent);
  }

  public void forEach(Consumer<MapUpdate> visitor) {
    runs.values().forEach(run -> run.forEach(visitor));
  }

  /** The block's latest buffered write, or null. */
  MapUpdate lastWrite(long block) {
    List<MapUpdate> updates = updatesIn(block >>> EXTENT_SHIFT);
    for (int i = updates.size() - 1; i >= 0; i--) {
      if (updates.get(i).block() == block && !updates.get(i).isMove()) {
        return updates.get(i);
      }
    }
    return null;
  }

  /** The buffered move of this version of a block, or null. There is at most one. */
  public MapUpdate moveOf(long block, long version) {
    if (version > highestMove) {
      return null;
    }
    for (MapUpdate update : updatesIn(block >>> EXTENT_SHIFT)) {
      if (update.block() == block && update.version() == version && update.isMove()) {
        return update;
      }
    }
    return null;
  }

  /** Whether merging the buffer will free the entry's block at this location. */
  public boolean supersedes(MappedBlock entry, long place) {
    MapUpdate move = moveOf(entry.block(), entry.version());
    if (move != null && move.place() != place) {
      return true;
    }
    for (MapUpdate update : updatesIn(entry.block() >>> EXTENT_SHIFT)) {
      if (update.block() == entry.block()
          && !update.isMove()
          && update.version() > entry.version()) {
        return keeper.forBufferedWrites().keeperOf(entry.version(), update.version()) == null;
      }
    }
    return false;
  }

  /** The first extent from this one on that has an update, or -1. */
  public long nextExtent(long fromExtent) {
    for (UpdateRun run : runsIn(fromExtent, Long.MAX_VALUE)) {
      long base = VolumeMap.firstExtentOf(run.number());
      int index = run.updatedExtents().nextSetBit((int) Math.max(0, fromExtent - base));
      if (index >= 0) {
        return base + index;
      }
    }
    return -1;
  }

  /** The first extent of a run that should be merged before its turn, or -1. */
  public long takeCrowded() {
    return crowded.isEmpty() ? -1 : VolumeMap.firstExtentOf(crowded.removeFirst());
  }

  /** The snapshot's map that the write may change too, or null. */
  VolumeMap receiverOf(long writeVersion) {
    return keeper.forBufferedWrites().keeperOf(Version.NONE, writeVersion);
  }

  // ---- additions

  /** Whether a write with the newest version can change the extent's leaves without a read. */
  boolean mergesAtOnce(long extent, long version) {
    if (!volume.isLoaded(extent) || (budget.isReplaying() && volume.leaf(extent) == null)) {
      return false; // a replay cannot flush the leaves that it dirties
    }
    UpdateRun run = run(extent);
    VolumeMap receiver = receiverOf(version);
    return (run == null || !run.hasWrite(extent))
        && (receiver == null || receiver.isLoaded(extent));
  }

  /** Whether a write with the newest version should go here, instead of waiting for its leaves. */
  public boolean accepts(long firstBlock, long endBlock, long version) {
    if (!budget.hasRoom()) {
      return false;
    }
    for (long extent = firstBlock >>> EXTENT_SHIFT;
        extent <= (endBlock - 1) >>> EXTENT_SHIFT;
        extent++) {
      if (!mergesAtOnce(extent, version)) {
        return true;
      }
    }
    return false;
  }

  void addWrite(MappedBlock entry, long place) {
    check(
        entry.version() > volume.highestVersion(),
        "A buffered write has the old version %s",
        entry.version());
    boolean replaces = isFull(entry.block() >>> EXTENT_SHIFT);
    add(MapUpdate.of(replaces ? Kind.OVERWRITE : Kind.ADDITION, entry, place));
  }

  /** Whether the counts leave no block of the extent that a write could add. */
  private boolean isFull(long extent) {
    InteriorPage mid = volume.mid(extent);
    if (mid != null) {
      int index = VolumeMap.indexInMid(extent);
      return mid.currentMappedBlocks(index, index + 1) == EXTENT_BLOCKS;
    }
    UpdateRun run = run(extent);
    return NodeWord.mappedBlocks(volume.midWord(extent)) + (run == null ? 0 : run.additions())
        >= RUN_BLOCKS;
  }

  /**
   * Relocates the entry's version of its block, in whichever map holds it. The move waits here
   * unless the volume's leaf is cached and has that version.
   */
  public void move(MappedBlock entry, long place) {
    MapUpdate move = MapUpdate.of(Kind.MOVE, entry, place);
    MapUpdate earlier = moveOf(move.block(), move.version());
    if (earlier != null) {
      discard(earlier);
    }
    cache.replayCost().buffered(move.seal());
    if (volume.stores(move)) {
      cache.outsideReplay(() -> volume.relocate(move));
    } else {
      add(move);
    }
  }

  private void add(MapUpdate update) {
    UpdateRun run = run(update.extent());
    if (run == null) {
      run = new UpdateRun(VolumeMap.midOf(update.extent()));
      runs.put(run.number(), run);
    } else {
      tally(run, -1);
    }
    run.add(update);
    tally(run, 1);
    noteMove(update);
    addLive(update, 1);
    if (run.count() % CROWDED_UPDATES == 0) {
      crowded.add(run.number());
    }
    cache.store().updateBuffered(!crowded.isEmpty());
  }

  private void noteMove(MapUpdate update) {
    if (update.isMove()) {
      highestMove = Math.max(highestMove, update.version());
    }
  }

  private void addLive(MapUpdate update, int sign) {
    cache.store().blockLive(Place.pageNumber(update.place()), sign * update.liveUnits());
  }

  /** Called with -1 before each change of a run, and with 1 after it. */
  private void tally(UpdateRun run, int sign) {
    listedExtent = -1;
    additions += (long) sign * run.additions();
    addedUnits += sign * run.addedUnits();
    runsWithWrites += run.highestWrite() == Version.NONE ? 0 : sign;
    budget.tally(run, sign);
  }

  // ---- merges

  private List<MapUpdate> remove(long extent, Predicate<MapUpdate> test) {
    UpdateRun run = run(extent);
    return run == null || !run.hasUpdate(extent)
        ? List.of()
        : remove(run, extent, extent + 1, test);
  }

  /** The caller passes the live count of each update's location on to a map, or gives it up. */
  private List<MapUpdate> remove(
      UpdateRun run, long firstExtent, long endExtent, Predicate<MapUpdate> test) {
    tally(run, -1);
    List<MapUpdate> removed = run.remove(firstExtent, endExtent, test);
    if (run.count() == 0) {
      runs.remove(run.number());
      crowded.remove(run.number());
    } else {
      tally(run, 1);
    }
    removed.forEach(update -> addLive(update, -1));
    return removed;
  }

  /**
   * Merges the extent's writes, and the moves of blocks that its leaf holds. Reads missing pages
   * with blocking I/O.
   */
  public void merge(long extent) {
    Keeper late = keeper.forBufferedWrites();
    for (MapUpdate write : remove(extent, update -> !update.isMove())) {
      volume.put(late, write.block(), write.version(), write.place(), write.crc(), write.seal());
    }
    remove(extent, volume::stores).forEach(volume::relocate);
  }

  /** Merges the move into this map. Returns false if the map's cached leaf lacks that block. */
  public boolean mergeMove(MapUpdate move, VolumeMap holder) {
    if (!holder.stores(move)) {
      return false;
    }
    cache.outsideReplay(() -> remove(move.extent(), move::equals).forEach(holder::relocate));
    return true;
  }

  /** Drops a move that no map needs, unless it has left the buffer meanwhile. */
  public void discard(MapUpdate move) {
    remove(move.extent(), move::equals).forEach(this::died);
  }

  private void died(MapUpdate update) {
    cache.store().blockDied(update.place(), update.liveUnits());
  }

  /**
   * Whether a trim makes the run's writes to whole extents pointless, so that their leaves need not
   * be read. Its version takes the place of theirs.
   */
  boolean isVoidedBy(UpdateRun run, long trimVersion) {
    return keeper.isEmpty() && trimVersion >= run.highestWrite();
  }

  void discardWrites(long firstExtent, long endExtent) {
    for (UpdateRun run : List.copyOf(runsIn(firstExtent, endExtent))) {
      long base = VolumeMap.firstExtentOf(run.number());
      remove(
              run,
              Math.max(base, firstExtent),
              Math.min(base + InteriorPage.LEAVES, endExtent),
              update -> !update.isMove())
          .forEach(this::died);
    }
  }

  /** Releases the locations of a deleted replica. */
  void drop() {
    for (UpdateRun run : runs.values()) {
      tally(run, -1);
      run.forEach(update -> {
        addLive(update, -1);
        died(update);
      });
    }
    runs.clear();
    crowded.clear();
  }

  // ---- checkpoints

  /** The runs as they are now, in address order. */
  public List<UpdateRun> freeze() {
    return runs.values().stream().map(UpdateRun::copy).toList();
  }

  /** Adds a run of the checkpoint, whose live counts include it. */
  public void restore(UpdateRun run) {
    runs.put(run.number(), run);
    tally(run, 1);
    run.forEach(this::noteMove);
    if (run.count() >= CROWDED_UPDATES) {
      crowded.add(run.number());
    }
  }

  /**
   * Marks all blocks under an interior page as lost, because its leaves lack the writes of an
   * unreadable run (I44).
   */
  public void loseRun(long number, long highestWrite) {
    cache.loseInterior(volume, number, highestWrite);
  }
}
