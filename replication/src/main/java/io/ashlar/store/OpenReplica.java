package io.ashlar.store;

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
import io.ashlar.store.map.Hold;
import io.ashlar.store.map.MapCache.Need;
import io.ashlar.store.map.VolumeMap;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A replica's runtime state on one disk: its applied content, the versions and snapshots that are
 * queued, and its corrupt extents. Invariant: {@link #versionToBe} is the version that a block has
 * once everything queued is applied. Loop thread only.
 */
final class OpenReplica {

  private static final long BLOCKS_MAX = Blocks.VOLUME_BYTES_MAX >>> Blocks.BLOCK_SHIFT;

  private final ReplicaIo io;
  private final ReplicaContent content;
  private final PendingVersions pending = new PendingVersions();
  private final ReplicaHolds holds;
  private final Damages damages = new Damages(this::lookForDamage);

  private final SnapshotOrders snapshots;
  private ReplicaMeta meta;
  private boolean deleted;
  private boolean dropped;

  OpenReplica(ReplicaIo io, ReplicaContent content, ReplicaMeta meta) {
    this.io = io;
    this.content = content;
    this.meta = meta;
    this.holds = new ReplicaHolds(content, io);
    this.snapshots = new SnapshotOrders(content.snapshots(), content.number(), this::inTurn);
  }

  ReplicaContent content() {
    return content;
  }

  ReplicaHolds holds() {
    return holds;
  }

  Damages damages() {
    return damages;
  }

  ReplicaMeta meta() {
    return meta;
  }

  void metaIsDurable(ReplicaMeta next) {
    meta = next;
  }

  SnapshotOrders snapshots() {
    return snapshots;
  }

  boolean isDeleted() {
    return deleted;
  }

  /** Makes further operations return GONE; callers may not know of the deletion yet. */
  void delete() {
    deleted = true;
  }

  /** The DELETE entry is applied. Wakes operations that wait for a snapshot merge. */
  void dropped() {
    dropped = true;
    snapshots.folded();
  }

  boolean isDropped() {
    return dropped;
  }

  /** Records the versions of queued entries. */
  void queued(LogEntry[] entries, long ticket) {
    for (LogEntry entry : entries) {
      switch (entry.kind()) {
        case DATA, BAD -> pending.addBlock(entry.first(), entry.version(), ticket);
        case TOMBSTONE, UNMAPPED ->
            pending.addRange(entry.first(), entry.end(), visible(entry.version()), ticket);
        default -> {}
      }
    }
  }

  /** A tombstone that expired before it was written counts as unmapped. */
  private long visible(long version) {
    return version <= content.map().letGo() ? Version.NONE : version;
  }

  /** Forgets the pending version of an applied entry. */
  void dequeued(LogEntry entry, long ticket) {
    switch (entry.kind()) {
      case DATA, BAD -> pending.removeBlock(entry.first(), ticket);
      case TOMBSTONE, UNMAPPED -> pending.removeRange(entry.first(), entry.end(), ticket);
      default -> {}
    }
  }

  /** The block's version after all queued entries are applied. */
  long versionToBe(long address) {
    long queued = pending.version(address);
    VolumeMap map = content.map(Address.snapshot(address));
    return queued >= 0 ? queued : map == null ? Version.NONE : map.version(Address.block(address));
  }

  /** Whether the block's index page was lost and no queued write replaces the block. */
  boolean isLost(long address) {
    VolumeMap map = content.map(Address.snapshot(address));
    return map != null && pending.version(address) < 0 && map.isLost(Address.block(address));
  }

  /** Pins the run's index pages, then continues in submission order. */
  void hold(BlockRun run, Callback done, Consumer<Hold> then) {
    if (deleted) {
      run.release();
      answerGone(done);
      return;
    }
    holds.hold(
        run.firstBlock(),
        run.endBlock(),
        Need.WRITE,
        hold -> {
          if (hold == null) {
            run.release();
            io.answerLater(done);
          } else if (deleted) { // while loading
            hold.release();
            run.release();
            answerGone(done);
          } else {
            then.accept(hold);
          }
        });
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
  void fold(VolumeMap map, Callback done) {
    new RangeDrop(this, io, map, false, 0, BLOCKS_MAX, done).start();
  }

  /** A snapshot merge has finished. */
  void folded() {
    snapshots.folded();
  }

  void diskFailed() {
    snapshots.failed();
  }

  void appendSnapshot(Snapshot snapshot, SnapshotStep step, Callback done) {
    inTurn(List.of(LogEntry.snapshot(content.number(), snapshot, step)), done);
  }

  /** Appends after all earlier operations, including those that still wait for index pages. */
  private void inTurn(List<LogEntry> entries, Callback done) {
    holds
        .takeTurn()
        .ready(
            () -> {
              io.appendEntries(this, entries, Hold.of(List.of()), done);
              return true;
            });
  }

  void sync(Callback done) {
    io.sync(done);
  }

  void read(long firstBlock, int count, ReadCallback done) {
    look(firstBlock, count, done, located -> io.read(located, done));
  }

  void look(long first, int count, ReadCallback done, Consumer<Located> then) {
    checkRange(Address.block(first), count);
    int snapshot = Address.snapshot(first);
    if (snapshot != 0 && !deleted) {
      new SnapshotLook(content, io, snapshot, Address.block(first), count, done, then).start();
      return;
    }
    lookInto(deleted ? null : content.map(), first, count, done, then);
  }

  /**
   * @param map null if the replica or snapshot was deleted
   */
  void lookInto(VolumeMap map, long first, int count, ReadCallback done, Consumer<Located> then) {
    if (map == null) {
      answerGone(result -> done.done(result, null));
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
                io.answerLater(result -> done.done(result, null));
              } else if (deleted) { // while loading; the map is empty now
                answerGone(result -> done.done(result, null));
              } else {
                then.accept(Located.in(map, first, count));
              }
              if (hold != null) {
                hold.release();
              }
            });
  }

  private void lookForDamage(long extent) {
    long first = extent * EXTENT_BLOCKS;
    long end = Blocks.blocksIn(meta.sizeBytes());
    int count = (int) Math.min(EXTENT_BLOCKS, end - Address.block(first));
    if (count <= 0 || deleted || content.map(Address.snapshot(first)) == null) {
      io.answerLater(result -> damages.looked(extent, false));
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
          damages.looked(extent, damaged);
        });
  }

  void answerGone(Callback done) {
    io.answerLater(result -> done.done(result == Result.OK ? Result.GONE : result));
  }

  void checkRange(long first, long count) {
    check(
        first >= 0 && count > 0 && first + count <= BLOCKS_MAX,
        "blocks %s+%s are out of range",
        first,
        count);
  }
}
