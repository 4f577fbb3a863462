package io.ashlar.store.engine;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;
import static io.ashlar.model.Invariants.check;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.budget.BulkBudget;
import io.ashlar.model.Address;
import io.ashlar.model.BlockPositions;
import io.ashlar.model.Blocks;
import io.ashlar.model.ChangedExtents;
import io.ashlar.model.ExtentLayers;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.Snapshot;
import io.ashlar.model.Version;
import io.ashlar.store.RangeUsage;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Callback;
import io.ashlar.store.ReplicaStore.ExtentsCallback;
import io.ashlar.store.ReplicaStore.ReadCallback;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.ReplicaStore.TailCallback;
import io.ashlar.store.SpaceUse;
import io.ashlar.store.map.Hold;
import io.ashlar.store.map.MapCache.Need;
import io.ashlar.store.map.NodeWord;
import io.ashlar.store.map.Place;
import io.ashlar.store.map.VolumeMap;
import io.ashlar.store.replica.BlockLookup;
import io.ashlar.store.replica.ExtentRaises;
import io.ashlar.store.replica.ExtentScan;
import io.ashlar.store.replica.OpenReplica;
import io.ashlar.store.replica.RangeTrim;
import io.ashlar.store.replica.RangeUnmap;
import io.ashlar.store.replica.RepairWrite;
import io.ashlar.store.replica.ReplicaContent;
import io.ashlar.store.replica.RunEntries;
import io.ashlar.store.replica.TailScan;
import io.ashlar.store.schedule.IoClass;
import io.ashlar.store.schedule.IoOwner;
import io.ashlar.store.segment.Segments;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A replica on one disk: serves reads from its block maps and turns writes into log entries.
 * Invariant: versions are compared at queueing time, against the state after all earlier queued
 * entries, so replay applies entries unconditionally. Loop thread only.
 */
public final class LogReplica implements ReplicaStore {
  private final LogStore owner;
  private final LogIo io;
  private final ReplicaContent content;
  private final OpenReplica state;
  private int reservedBlocks;
  private long syncedChanges;
  private long witnessedChanges;

  /** The latest sync that is in progress, or null. */
  private RunningSync running;

  private record RunningSync(long changes, List<Callback> waiters) {}

  LogReplica(LogStore owner, LogIo io, ReplicaContent content, ReplicaMeta meta) {
    this.owner = owner;
    this.io = io;
    this.content = content;
    this.state = new OpenReplica(io, content, meta);
  }

  @Override
  public boolean lacksTailMarks() {
    return owner.lacksTailMarks();
  }

  OpenReplica state() {
    return state;
  }

  ReplicaContent content() {
    return content;
  }

  long diskId() {
    return owner.identity().diskId();
  }

  Segments segments() {
    return owner.segments();
  }

  @Override
  public ReplicaMeta meta() {
    return state.meta();
  }

  @Override
  public void persistMeta(ReplicaMeta next, Callback done) {
    check(
        next.volume().equals(meta().volume()),
        "Metadata of volume %s passed to a replica of %s",
        next.volume(),
        meta().volume());
    io.appendMeta(state, next, done);
  }

  @Override
  public void noteProgress(long watermark, long durableVersion) {
    if (content.noteProgress(watermark, durableVersion)) {
      io.progressNoted(state);
    }
  }

  @Override
  public void noteFlushed(long version) {
    if (content.noteFlushed(version)) {
      io.progressNoted(state);
    }
  }

  @Override
  public boolean reserve(int blocks) {
    return reserve(blocks, SpaceUse.OVERWRITE);
  }

  @Override
  public boolean reserve(int blocks, SpaceUse use) {
    if (state.isDeleted() || !owner.reserve(blocks, use)) {
      return false;
    }
    reservedBlocks += blocks;
    return true;
  }

  @Override
  public void unreserve(int blocks) {
    releaseReserved(blocks);
  }

  private void releaseReserved(int blocks) {
    if (state.isDeleted()) {
      return; // the deletion released the reservation
    }
    check(
        blocks <= reservedBlocks,
        "Released %s blocks, but only %s are reserved",
        blocks,
        reservedBlocks);
    reservedBlocks -= blocks;
    owner.unreserve(blocks);
  }

  /** Clears the reservation and returns its size. */
  int takeReserved() {
    int blocks = reservedBlocks;
    reservedBlocks = 0;
    return blocks;
  }

  @Override
  public void applyIfNewer(BlockRun run, boolean reserved, Callback done) {
    state.checkRange(Address.block(run.firstBlock()), run.count());
    state.holdUnlessNewest(run, done, hold -> applyHeld(run, reserved, hold, done));
  }

  private void applyHeld(BlockRun run, boolean reserved, Hold hold, Callback done) {
    RunEntries entries = new RunEntries(content.number(), run);
    long bound = state.versionBound();
    for (int i = 0; i < run.count(); i++) {
      long address = run.firstBlock() + i;
      boolean ofSnapshot = Address.snapshot(address) != 0;
      if (!ofSnapshot && run.versions()[i] > bound) {
        entries.take(i);
        continue;
      }
      // In a snapshot's map, data outranks a tombstone of any version.
      long here =
          ofSnapshot && state.lacksData(address) ? Version.NONE : state.pendingVersion(address);
      if (ofSnapshot && run.kinds()[i] == BlockKind.TOMBSTONE) {
        if (content.snapshots().keepsTombstones()) {
          entries.takeAsRetained(i);
        }
      } else if (run.versions()[i] > here || (run.isUnknown(i) && here == Version.NONE)) {
        entries.take(i);
      } else {
        entries.skip(i);
      }
    }
    if (reserved) {
      releaseReserved(entries.dataBlocks());
    }
    io.appendRun(state, entries, reserved, hold, done);
  }

  @Override
  public void applyRangeIfNewer(long firstBlock, long blocks, long version, Callback done) {
    state.checkRange(firstBlock, blocks);
    check(version > Version.NONE, "Range write without a version");
    if (state.isDeleted()) {
      state.completeGone(done);
      return;
    }
    new RangeTrim(state, io, firstBlock, firstBlock + blocks, version, done).start();
  }

  @Override
  public void replace(BlockRun run, long keepFrom, Callback done) {
    state.checkRange(Address.block(run.firstBlock()), run.count());
    state.hold(run, done, hold -> replaceHeld(run, keepFrom, hold, done));
  }

  private void replaceHeld(BlockRun run, long keepFrom, Hold hold, Callback done) {
    RunEntries entries = new RunEntries(content.number(), run);
    for (int i = 0; i < run.count(); i++) {
      long here = state.pendingVersion(run.firstBlock() + i);
      boolean sameHere =
          switch (run.kinds()[i]) {
            case UNMAPPED -> here == Version.NONE && !state.isLost(run.firstBlock() + i);
            case CORRUPT -> here == run.versions()[i] || run.versions()[i] == Version.NONE;
            default -> false;
          };
      if (here >= keepFrom || sameHere) {
        entries.skip(i);
      } else {
        entries.take(i);
      }
    }
    io.appendRun(state, entries, false, hold, done);
  }

  @Override
  public void repair(BlockRun run, Callback done) {
    new RepairWrite(state, io, done).start(run);
  }

  @Override
  public void raiseExtents(long[] extents, long[] versions, Callback done) {
    check(
        extents.length == versions.length,
        "Length mismatch: extents=%s versions=%s",
        extents,
        versions);
    if (extents.length == 0) {
      io.completeLater(done);
      return;
    }
    state
        .pins()
        .hold(
            extents[0] * EXTENT_BLOCKS,
            (extents[extents.length - 1] + 1) * EXTENT_BLOCKS,
            Need.RAISE,
            hold ->
                io.appendEntries(
                    state,
                    hold == null ? List.of() : ExtentRaises.entries(content, extents, versions),
                    hold,
                    done));
  }

  /**
   * Unmaps whole extents in the volume and its snapshots. Newer snapshots go first, because a
   * deleted one may be merging into an older one.
   */
  public void drop(long firstBlock, long endBlock, Callback done) {
    dropFrom(content.maps().reversed().iterator(), firstBlock, endBlock, done);
  }

  private void dropFrom(Iterator<VolumeMap> maps, long firstBlock, long endBlock, Callback done) {
    Callback next =
        result -> {
          if (result == Result.OK && maps.hasNext()) {
            dropFrom(maps, firstBlock, endBlock, done);
          } else {
            done.done(result);
          }
        };
    new RangeUnmap(state, io, maps.next(), true, firstBlock, endBlock, next).start();
  }

  @Override
  public void dropTombstones(long upToVersion) {
    content.expireTombstones(upToVersion);
  }

  /** Leaves the disk alone if another sync covers all changes of this replica (I35). */
  @Override
  public void sync(Callback done) {
    long changes = state.changes();
    if (changes == syncedChanges) {
      io.completeLater(done);
      return;
    }
    if (running != null && running.changes == changes) {
      running.waiters.add(done);
      return;
    }
    RunningSync mine = new RunningSync(changes, new ArrayList<>(List.of(done)));
    running = mine;
    io.sync(result -> {
      if (result == Result.OK) {
        syncedChanges = changes;
      }
      if (running != null && running.changes == changes) {
        running = null;
      }
      mine.waiters.forEach(waiter -> waiter.done(result));
    });
  }

  @Override
  public void vouch(Callback done) {
    long changes = state.changes();
    io.appendWitness(
        state,
        result -> {
          if (result == Result.OK) {
            witnessedChanges = changes;
          }
          done.done(result);
        });
  }

  /**
   * Like {@link #vouch}, but without changes since the last witness it only records progress,
   * later.
   */
  public void vouchIfChanged(Callback done) {
    if (state.changes() == witnessedChanges) {
      io.saveProgressSoon(state);
      io.completeLater(done);
    } else {
      vouch(done);
    }
  }

  @Override
  public List<Snapshot> snapshots() {
    return state.snapshots().current();
  }

  @Override
  public void keepSnapshots(List<Snapshot> wanted, Callback done) {
    state.snapshots().update(wanted, done);
  }

  @Override
  public void remakeSnapshots(List<Snapshot> wanted, Callback done) {
    state.snapshots().recreate(wanted, done);
  }

  /** Whether a deleted snapshot is still being merged. */
  public boolean isFolding() {
    return state.snapshots().isMerging();
  }

  @Override
  public void read(long firstBlock, int count, ReadCallback done) {
    state.read(firstBlock, count, done);
  }

  @Override
  public void read(long firstBlock, int count, IoOwner reader, ReadCallback done) {
    state.read(firstBlock, count, reader, done);
  }

  @Override
  public void admit(long block, IoClass ioClass, int bytes, Consumer<Runnable> work) {
    owner.scheduler().admit(ioClass, bytes, work);
  }

  @Override
  public boolean isBusyWithOthers() {
    return io.isBusyWithOthers();
  }

  @Override
  public long durableWriteNanos() {
    return owner.scheduler().device().durableWriteNanos();
  }

  @Override
  public long deviceLatencyNanos() {
    return io.deviceLatencyNanos();
  }

  @Override
  public long stalledNanos() {
    return owner.scheduler().device().stalledNanos();
  }

  @Override
  public void peek(long firstBlock, int count, ReadCallback done) {
    state.lookUp(
        firstBlock,
        count,
        done,
        located ->
            io.completeLater(
                result -> done.done(result, result == Result.OK ? located.run() : null)));
  }

  /**
   * Reads from a single map. For a snapshot address, that excludes blocks shared with newer maps.
   */
  public void readKept(long first, int count, ReadCallback done) {
    readKept(first, count, IoOwner.COPY, done);
  }

  public void readKept(long first, int count, IoOwner reader, ReadCallback done) {
    state.lookUpIn(
        content.map(Address.snapshot(first)),
        first,
        count,
        done,
        found -> io.read(state, found, reader, done));
  }

  /** Finds the next written extent in one snapshot's own map; 0 selects the volume's. */
  public void keptExtents(int snapshot, long fromExtent, ExtentsCallback done) {
    VolumeMap map = content.map(snapshot);
    if (map == null) {
      state.completeGone(result -> done.done(result, null));
    } else {
      new ExtentScan(map, io, Version.NONE, fromExtent, 1, done).start();
    }
  }

  /** Estimates the content of whole extents without I/O, at the average block size of each map. */
  public RangeUsage usage(long firstBlock, long endBlock) {
    long snapshotBlocks = 0;
    long snapshotBytes = 0;
    for (VolumeMap map : content.maps()) {
      if (map != content.map()) {
        long blocks = map.mappedBlocksIn(firstBlock, endBlock);
        snapshotBlocks += blocks;
        snapshotBytes += blocks * map.bytesPerBlock();
      }
    }
    long blocks = content.map().mappedBlocksIn(firstBlock, endBlock);
    return new RangeUsage(
        blocks, blocks * content.map().bytesPerBlock(), snapshotBlocks, snapshotBytes);
  }

  /** Whether an extent in this range was written and not dropped, in the volume or a snapshot. */
  public boolean holdsAnything(long firstBlock, long endBlock) {
    for (VolumeMap map : content.maps()) {
      long extent = map.nextExtentAbove(Version.NONE, firstBlock >>> Blocks.EXTENT_SHIFT);
      if (extent >= 0 && extent << Blocks.EXTENT_SHIFT < endBlock) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void above(long version, TailCallback done) {
    new TailScan(content, io, version, done).start();
  }

  @Override
  public void extentsAbove(long version, long fromExtent, int limit, ExtentsCallback done) {
    new ExtentScan(content.map(), io, version, fromExtent, limit, done).start();
  }

  @Override
  public void changes(long version, long fromExtent, BiConsumer<Result, ChangedExtents> done) {
    changes(version, fromExtent, ChangedExtents.END, done);
  }

  /** Stops at {@code endExtent}. */
  public void changes(
      long version, long fromExtent, long endExtent, BiConsumer<Result, ChangedExtents> done) {
    BiConsumer<Result, ChangedExtents> unlessDeleted =
        (result, page) -> done.accept(state.isDeleted() ? Result.GONE : result, page);
    new ChangeScan(content, io, version, fromExtent, endExtent, unlessDeleted).start();
  }

  @Override
  public long blocksNearChanges(long version, long fromExtent) {
    return ChangeScan.blocksNearChanges(content.map(), version, fromExtent);
  }

  @Override
  public void layers(long extent, long sinceVersion, BiConsumer<Result, ExtentLayers> done) {
    new LayerLookup(state, io, extent, sinceVersion, done).start(owner.scheduler());
  }

  @Override
  public void positions(long firstBlock, BiConsumer<Result, BlockPositions> done) {
    state.lookUp(
        firstBlock,
        EXTENT_BLOCKS,
        (result, _) -> done.accept(result, null),
        located -> io.completeLater(result -> done.accept(result, positionsOf(located))));
  }

  /** Part of the disk's id keeps the disks of a pool apart. A collision only costs requests. */
  private BlockPositions positionsOf(BlockLookup located) {
    long disk = (diskId() & 0x3f_ffff) << 40;
    long[] pages = new long[EXTENT_BLOCKS];
    int next = 0;
    for (int i = 0; i < EXTENT_BLOCKS; i++) {
      if (located.run().kinds()[i] == BlockKind.DATA) {
        pages[i] = disk | Place.pageNumber(located.places()[next++]);
      }
    }
    return new BlockPositions(pages, owner.scheduler().device().requestCost().pagesForPlanning());
  }

  @Override
  public BulkBudget bulkBudget() {
    return owner.bulkBudget();
  }

  @Override
  public List<Long> corruptBlocks() {
    return state.corruptBlocks();
  }

  @Override
  public OptionalLong damagedExtent() {
    return state.repairQueue().take();
  }

  @Override
  public long highestVersion() {
    return content.map().highestVersion();
  }

  @Override
  public long mappedBlocks() {
    return content.map().mappedBlocks();
  }

  @Override
  public long snapshotStoredBytes() {
    long units = content.maps().stream().mapToLong(VolumeMap::storedUnits).sum();
    return units * NodeWord.UNIT_BYTES - storedBytes();
  }

  @Override
  public long snapshotBlocks() {
    return content.snapshots().mappedBlocks();
  }

  @Override
  public long storedBytes() {
    return content.map().storedUnits() * NodeWord.UNIT_BYTES;
  }

  @Override
  public Map<Integer, Long> reclaimableBytes() {
    return owner.census().reclaimableBytes(state);
  }
}
