package io.ashlar.store.replica;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;
import static io.ashlar.model.Invariants.check;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.model.Address;
import io.ashlar.model.Blocks;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.Snapshot;
import io.ashlar.model.Version;
import io.ashlar.store.ReplicaStore.Callback;
import io.ashlar.store.ReplicaStore.ReadCallback;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.format.EntryKind;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.format.SnapshotStep;
import io.ashlar.store.map.Hold;
import io.ashlar.store.map.MapCache.Need;
import io.ashlar.store.map.Place;
import io.ashlar.store.map.VolumeMap;
import io.ashlar.store.schedule.IoOwner;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A replica's runtime state on one disk: its applied content, the versions and snapshots that are
 * queued, and its corrupt extents. Invariant: {@link #pendingVersion} is the version that a block
 * has once everything queued is applied. Loop thread only.
 */
public final class OpenReplica {

  private static final long BLOCKS_MAX = Blocks.VOLUME_BYTES_MAX >>> Blocks.BLOCK_SHIFT;

  private final ReplicaIo io;
  private final ReplicaContent content;
  private final PendingVersions pending = new PendingVersions();
  private final WritePins pins;
  private final RepairQueue repairQueue = new RepairQueue(this::verifyExtent);

  private final SnapshotUpdater snapshots;
  private ReplicaMeta meta;
  private boolean deleted;
  private boolean dropped;

  /** Starts at 1, because the previous process may have left its last batch without a witness. */
  private long changes = 1;

  public OpenReplica(ReplicaIo io, ReplicaContent content, ReplicaMeta meta) {
    this.io = io;
    this.content = content;
    this.meta = meta;
    this.pins = new WritePins(content, io);
    this.snapshots =
        new SnapshotUpdater(content.snapshots(), content.number(), this::appendInOrder);
  }

  public ReplicaContent content() {
    return content;
  }

  public WritePins pins() {
    return pins;
  }

  public RepairQueue repairQueue() {
    return repairQueue;
  }

  public ReplicaMeta meta() {
    return meta;
  }

  public void metaIsDurable(ReplicaMeta next) {
    meta = next;
  }

  public SnapshotUpdater snapshots() {
    return snapshots;
  }

  public boolean isDeleted() {
    return deleted;
  }

  /** Makes further operations return GONE; callers may not know of the deletion yet. */
  public void delete() {
    deleted = true;
  }

  /** The DELETE entry is applied. Wakes operations that wait for a snapshot merge. */
  public void dropped() {
    dropped = true;
    snapshots.mergeFinished();
  }

  public boolean isDropped() {
    return dropped;
  }

  /**
   * An entry was applied that a sync must cover. Moves need none: their source stays until a
   * checkpoint.
   */
  public void changed() {
    changes++;
  }

  /** Increases with such entries. */
  public long changes() {
    return changes;
  }

  /** Records the versions of queued entries. */
  public void queued(LogEntry[] entries, long ticket) {
    if (pending.addRun(entries, ticket)) {
      return;
    }
    for (LogEntry entry : entries) {
      switch (entry.kind()) {
        case DATA, BAD -> pending.addBlock(entry.first(), entry.version(), ticket);
        case TOMBSTONE, UNMAPPED -> {
          if (!entry.isRetainedTombstone()) {
            pending.addRange(entry.first(), entry.end(), visible(entry.version()), ticket);
          }
        }
        default -> {}
      }
    }
  }

  /** A tombstone that expired before it was written counts as unmapped. */
  private long visible(long version) {
    return version <= content.map().letGo() ? Version.NONE : version;
  }

  /** Forgets the pending version of an applied entry. */
  public void dequeued(LogEntry entry, long ticket) {
    switch (entry.kind()) {
      case DATA, BAD -> pending.removeBlock(entry.first(), ticket);
      case TOMBSTONE, UNMAPPED -> {
        if (!entry.isRetainedTombstone()) {
          pending.removeRange(entry.first(), entry.end(), ticket);
        }
      }
      default -> {}
    }
  }

  /**
   * Forgets the next entries of a write at once.
   *
   * @return false if each needs {@link #dequeued}. Otherwise they are all data of the volume's own
   *     map
   */
  public boolean dequeuedRun(long ticket, int count) {
    return pending.removeRun(ticket, count);
  }

  /** No {@link #pendingVersion} in the volume's own map is higher. */
  public long versionBound() {
    return Math.max(pending.highestVersion(), content.map().highestVersion());
  }

  /** The block's version after all queued entries are applied. */
  public long pendingVersion(long address) {
    long queued = pending.version(address);
    VolumeMap map = content.map(Address.snapshot(address));
    return queued >= 0 ? queued : map == null ? Version.NONE : map.version(Address.block(address));
  }

  /** Whether the block's index page was lost and no queued write replaces the block. */
  public boolean isLost(long address) {
    VolumeMap map = content.map(Address.snapshot(address));
    return map != null && pending.version(address) < 0 && map.isLost(Address.block(address));
  }

  /** Whether the block is a tombstone or unmapped, and no queued write changes that. */
  public boolean lacksData(long address) {
    VolumeMap map = content.map(Address.snapshot(address));
    return map != null
        && pending.version(address) < 0
        && map.place(Address.block(address)) == Place.NONE;
  }

  /** Pins the run's index pages, then continues in submission order. */
  public void hold(BlockRun run, Callback done, Consumer<Hold> then) {
    if (deleted) {
      run.release();
      completeGone(done);
      return;
    }
    pins.hold(run.firstBlock(), run.endBlock(), Need.WRITE, unlessGone(run, done, then));
  }

  /** Like {@link #hold}, for a caller that looks up no block above {@link #versionBound}. */
  public void holdUnlessNewest(BlockRun run, Callback done, Consumer<Hold> then) {
    long version = run.versions()[0];
    if (!deleted
        && Address.snapshot(run.firstBlock()) == 0
        && content.map().buffer().accepts(run.firstBlock(), run.endBlock(), version)
        && isAscendingData(run)) {
      pins.skipIfNewest(
          run.firstBlock(),
          run.endBlock(),
          () -> version > versionBound(),
          unlessGone(run, done, then));
    } else {
      hold(run, done, then);
    }
  }

  private static boolean isAscendingData(BlockRun run) {
    for (int i = 0; i < run.count(); i++) {
      if (run.kinds()[i] != BlockKind.DATA
          || (i > 0 && run.versions()[i] <= run.versions()[i - 1])) {
        return false;
      }
    }
    return true;
  }

  private Consumer<Hold> unlessGone(BlockRun run, Callback done, Consumer<Hold> then) {
    return hold -> {
      if (hold == null) {
        run.release();
        io.completeLater(done);
      } else if (deleted) { // while loading
        hold.release();
        run.release();
        completeGone(done);
      } else {
        then.accept(hold);
      }
    };
  }

  /** The tombstone entries for a range, skipping newer blocks, whose index pages must be cached. */
  List<LogEntry> rangeEntries(long firstBlock, long endBlock, long version) {
    List<LogEntry> entries = new ArrayList<>();
    long from = firstBlock;
    for (NewerBlocks.Span kept :
        NewerBlocks.find(content.map(), pending, firstBlock, endBlock, version)) {
      addTombstone(entries, from, kept.first(), version);
      from = kept.end();
    }
    addTombstone(entries, from, endBlock, version);
    return entries;
  }

  private void addTombstone(List<LogEntry> entries, long from, long end, long version) {
    if (from < end) {
      entries.add(LogEntry.range(EntryKind.TOMBSTONE, content.number(), from, end - from, version));
    }
  }

  /** Merges a deleted snapshot's map into older ones. */
  void merge(VolumeMap map, Callback done) {
    new RangeUnmap(this, io, map, false, 0, BLOCKS_MAX, done).start();
  }

  /** A snapshot merge has finished. */
  public void mergeFinished() {
    snapshots.mergeFinished();
  }

  public void diskFailed() {
    snapshots.failed();
  }

  void appendSnapshot(Snapshot snapshot, SnapshotStep step, Callback done) {
    appendInOrder(List.of(LogEntry.snapshot(content.number(), snapshot, step)), done);
  }

  /** Appends after all earlier operations, including those that still wait for index pages. */
  private void appendInOrder(List<LogEntry> entries, Callback done) {
    pins.enqueue()
        .ready(() -> {
          io.appendEntries(this, entries, Hold.of(List.of()), done);
          return true;
        });
  }

  void sync(Callback done) {
    io.sync(done);
  }

  public void read(long firstBlock, int count, ReadCallback done) {
    read(firstBlock, count, IoOwner.CLIENT, done);
  }

  public void read(long firstBlock, int count, IoOwner owner, ReadCallback done) {
    ReadCallback observed =
        (result, run) -> {
          if (result == Result.OK) {
            repairQueue.blocksRead(run);
          }
          done.done(result, run);
        };
    lookUp(
        firstBlock,
        count,
        done,
        located -> {
          io.noteRead(this, located);
          io.read(this, located, owner, observed);
        });
  }

  /** See {@link io.ashlar.store.ReplicaStore#corruptBlocks}. */
  public List<Long> corruptBlocks() {
    return repairQueue
        .corruptBlocks()
        .filter(address -> content.map(Address.snapshot(address)) != null)
        .toList();
  }

  public void lookUp(long first, int count, ReadCallback done, Consumer<BlockLookup> then) {
    checkRange(Address.block(first), count);
    int snapshot = Address.snapshot(first);
    if (snapshot != 0 && !deleted) {
      new SnapshotLookup(content, io, snapshot, Address.block(first), count, done, then).start();
      return;
    }
    lookUpIn(deleted ? null : content.map(), first, count, done, then);
  }

  /**
   * @param map null if the replica or snapshot was deleted
   */
  public void lookUpIn(
      VolumeMap map, long first, int count, ReadCallback done, Consumer<BlockLookup> then) {
    if (map == null) {
      completeGone(result -> done.done(result, null));
      return;
    }
    long block = Address.block(first);
    io.cache()
        .hold(
            map,
            block,
            block + count,
            Need.READ,
            Version.NONE,
            hold -> {
              if (hold == null) {
                io.completeLater(result -> done.done(result, null));
              } else if (deleted) { // while loading; the map is empty now
                completeGone(result -> done.done(result, null));
              } else {
                then.accept(BlockLookup.in(map, first, count));
              }
              if (hold != null) {
                hold.release();
              }
            });
  }

  private void verifyExtent(long extent) {
    long first = extent * EXTENT_BLOCKS;
    long end = Blocks.blocksIn(meta.sizeBytes());
    int count = (int) Math.min(EXTENT_BLOCKS, end - Address.block(first));
    if (count <= 0 || deleted || content.map(Address.snapshot(first)) == null) {
      io.completeLater(result -> repairQueue.verified(extent, false));
      return;
    }
    read(
        first,
        count,
        (result, run) -> {
          boolean damaged = result == Result.OK && run.has(BlockKind.CORRUPT);
          if (result == Result.OK) {
            run.release();
          }
          repairQueue.verified(extent, damaged);
        });
  }

  public void completeGone(Callback done) {
    io.completeLater(result -> done.done(result == Result.OK ? Result.GONE : result));
  }

  public void checkRange(long first, long count) {
    check(
        first >= 0 && count > 0 && first + count <= BLOCKS_MAX,
        "blocks %s+%s are out of range",
        first,
        count);
  }
}
