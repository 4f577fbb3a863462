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
import io.ashlar.store.map.Hold;
import io.ashlar.store.map.MapCache.Need;
import io.ashlar.store.map.NodeWord;
import io.ashlar.store.map.VolumeMap;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * A replica on one disk: serves reads from its block maps and turns writes into log entries.
 * Invariant: versions are compared at queueing time, against the state after all earlier queued
 * entries, so replay applies entries unconditionally. Loop thread only.
 */
public final class LogReplica implements ReplicaStore {
  private static final long BLOCKS_MAX = Blocks.VOLUME_BYTES_MAX >>> Blocks.BLOCK_SHIFT;

  private final LogStore store;
  private final ReplicaContent content;
  private final PendingVersions pending = new PendingVersions();
  private final ReplicaHolds holds;
  private final Damages damages = new Damages(this::lookForDamage);
  private ReplicaMeta meta;

  private final SnapshotOrders snapshots;
  private int reservedBlocks;
  private boolean deleted;
  private boolean dropped;

  LogReplica(LogStore store, ReplicaContent content, ReplicaMeta meta) {
    this.store = store;
    this.content = content;
    this.meta = meta;
    this.holds = new ReplicaHolds(content, store);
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

  /** Whether any extent in this range was ever written, in the volume or a snapshot. */
  public boolean holdsAnything(long firstBlock, long endBlock) {
    for (VolumeMap map : content.maps()) {
      long extent = map.nextExtentAbove(Version.NONE, firstBlock >>> Blocks.EXTENT_SHIFT);
      if (extent >= 0 && extent << Blocks.EXTENT_SHIFT < endBlock) {
        return true;
      }
    }
    return false;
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
    new RangeDrop(this, store, maps.next(), true, firstBlock, endBlock, next).start();
  }

  /** Finds the next written extent in one snapshot's own map; 0 selects the volume's. */
  public void keptExtents(int snapshot, long fromExtent, ExtentsCallback done) {
    VolumeMap map = content.map(snapshot);
    if (map == null) {
      answerGone(result -> done.done(result, null));
    } else {
      new ExtentScan(map, store, Version.NONE, fromExtent, 1, done).start();
    }
  }

  /**
   * Reads from a single map. For a snapshot address, that excludes blocks shared with newer maps.
   */
  public void readKept(long first, int count, ReadCallback done) {
    lookInto(
        content.map(Address.snapshot(first)), first, count, done, found -> store.read(found, done));
  }

  /** Whether a deleted snapshot is still being merged. */
  public boolean isFolding() {
    return snapshots.isFolding();
  }

  /** Merges a deleted snapshot's map into older ones. */
  void fold(VolumeMap map, Callback done) {
    new RangeDrop(this, store, map, false, 0, BLOCKS_MAX, done).start();
  }

  private void lookForDamage(long extent) {
    long first = extent * EXTENT_BLOCKS;
    long end = Blocks.blocksIn(meta.sizeBytes());
    int count = (int) Math.min(EXTENT_BLOCKS, end - Address.block(first));
    if (count <= 0 || deleted || content.map(Address.snapshot(first)) == null) {
      store.answerLater(result -> damages.looked(extent, false));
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

  @Override
  public OptionalLong damagedExtent() {
    return damages.take();
  }

  long diskId() {
    return store.identity().diskId();
  }

  Segments segments() {
    return store.segments();
  }

  /** Clears the reservation and returns its size. */
  int takeReserved() {
    int blocks = reservedBlocks;
    reservedBlocks = 0;
    return blocks;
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

  void metaIsDurable(ReplicaMeta next) {
    meta = next;
  }

  @Override
  public ReplicaMeta meta() {
    return meta;
  }

  @Override
  public void persistMeta(ReplicaMeta next, Callback done) {
    check(
        next.volume().equals(meta.volume()),
        "Metadata of volume %s passed to a replica of %s",
        next.volume(),
        meta.volume());
    store.appendMeta(this, next, done);
  }

  @Override
  public void noteProgress(long watermark, long durableVersion) {
    if (content.noteProgress(watermark, durableVersion)) {
      store.progressNoted(this);
    }
  }

  @Override
  public boolean reserve(int blocks) {
    if (deleted || !store.reserve(blocks)) {
      return false;
    }
    reservedBlocks += blocks;
    return true;
  }

  @Override
  public void unreserve(int blocks) {
    giveBack(blocks);
  }

  private void giveBack(int blocks) {
    if (deleted) {
      return; // the deletion released the reservation
    }
    check(
        blocks <= reservedBlocks,
        "Released %s blocks, but only %s are reserved",
        blocks,
        reservedBlocks);
    reservedBlocks -= blocks;
    store.unreserve(blocks);
  }

  @Override
  public void applyIfNewer(BlockRun run, boolean reserved, Callback done) {
    checkRange(Address.block(run.firstBlock()), run.count());
    hold(run, done, hold -> applyHeld(run, reserved, hold, done));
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
            store.answerLater(done);
          } else if (deleted) { // while loading
            hold.release();
            run.release();
            answerGone(done);
          } else {
            then.accept(hold);
          }
        });
  }

  private void applyHeld(BlockRun run, boolean reserved, Hold hold, Callback done) {
    RunEntries entries = new RunEntries(content.number(), run);
    for (int i = 0; i < run.count(); i++) {
      long here = versionToBe(run.firstBlock() + i);
      if (run.versions()[i] > here || (run.isUnknown(i) && here == Version.NONE)) {
        entries.take(i);
      } else {
        entries.skip(i);
      }
    }
    if (reserved) {
      giveBack(entries.dataBlocks());
    }
    store.appendRun(this, entries, reserved, hold, done);
  }

  @Override
  public void applyRangeIfNewer(long firstBlock, long blocks, long version, Callback done) {
    checkRange(firstBlock, blocks);
    check(version > Version.NONE, "Range write without a version");
    if (deleted) {
      answerGone(done);
      return;
    }
    new RangeWrite(this, store, firstBlock, firstBlock + blocks, version, done).start();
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

  @Override
  public void replace(BlockRun run, long keepFrom, Callback done) {
    checkRange(run.firstBlock(), run.count());
    hold(run, done, hold -> replaceHeld(run, keepFrom, hold, done));
  }

  private void replaceHeld(BlockRun run, long keepFrom, Hold hold, Callback done) {
    RunEntries entries = new RunEntries(content.number(), run);
    for (int i = 0; i < run.count(); i++) {
      long here = versionToBe(run.firstBlock() + i);
      boolean sameHere =
          switch (run.kinds()[i]) {
            case UNMAPPED -> here == Version.NONE && !isLost(run.firstBlock() + i);
            case CORRUPT -> here == run.versions()[i] || run.versions()[i] == Version.NONE;
            default -> false;
          };
      if (here >= keepFrom || sameHere) {
        entries.skip(i);
      } else {
        entries.take(i);
      }
    }
    store.appendRun(this, entries, false, hold, done);
  }

  @Override
  public void repair(BlockRun run, Callback done) {
    new RepairWrite(this, store, done).start(run);
  }

  // ---- snapshots

  @Override
  public List<Snapshot> snapshots() {
    return snapshots.current();
  }

  @Override
  public void keepSnapshots(List<Snapshot> wanted, Callback done) {
    snapshots.keep(wanted, done);
  }

  @Override
  public void remakeSnapshots(List<Snapshot> wanted, Callback done) {
    snapshots.remake(wanted, done);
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
              store.appendEntries(this, entries, Hold.of(List.of()), done);
              return true;
            });
  }

  @Override
  public void sync(Callback done) {
    store.sync(done);
  }

  @Override
  public void read(long firstBlock, int count, ReadCallback done) {
    look(firstBlock, count, done, located -> store.read(located, done));
  }

  @Override
  public void peek(long firstBlock, int count, ReadCallback done) {
    look(
        firstBlock,
        count,
        done,
        located ->
            store.answerLater(
                result -> done.done(result, result == Result.OK ? located.run() : null)));
  }

  void look(long first, int count, ReadCallback done, Consumer<Located> then) {
    checkRange(Address.block(first), count);
    int snapshot = Address.snapshot(first);
    if (snapshot != 0 && !deleted) {
      new SnapshotLook(content, store, snapshot, Address.block(first), count, done, then).start();
      return;
    }
    lookInto(deleted ? null : content.map(), first, count, done, then);
  }

  /**
   * @param map null if the replica or snapshot was deleted
   */
  private void lookInto(
      VolumeMap map, long first, int count, ReadCallback done, Consumer<Located> then) {
    if (map == null) {
      answerGone(result -> done.done(result, null));
      return;
    }
    long block = Address.block(first);
    store
        .cache()
        .hold(
            map,
            block,
            block + count,
            Need.READ,
            Version.NONE,
            hold -> {
              if (hold == null) {
                store.answerLater(result -> done.done(result, null));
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

  @Override
  public void above(long version, TailCallback done) {
    new TailScan(content, store, version, done).start();
  }

  @Override
  public void dropTombstones(long upToVersion) {
    content.map().letGo(upToVersion);
  }

  @Override
  public void vouch(Callback done) {
    store.vouch(this, done);
  }

  @Override
  public long highestVersion() {
    return content.map().highestVersion();
  }

  @Override
  public void raiseExtents(long[] extents, long[] versions, Callback done) {
    check(
        extents.length == versions.length,
        "Length mismatch: extents=%s versions=%s",
        extents,
        versions);
    if (extents.length == 0) {
      store.answerLater(done);
      return;
    }
    holds.hold(
        extents[0] * EXTENT_BLOCKS,
        (extents[extents.length - 1] + 1) * EXTENT_BLOCKS,
        Need.RAISE,
        hold ->
            store.appendEntries(
                this,
                hold == null ? List.of() : ExtentRaises.entries(content, extents, versions),
                hold,
                done));
  }

  @Override
  public void extentsAbove(long version, long fromExtent, int limit, ExtentsCallback done) {
    new ExtentScan(content.map(), store, version, fromExtent, limit, done).start();
  }

  @Override
  public long mappedBlocks() {
    return content.map().mappedBlocks();
  }

  @Override
  public long snapshotBlocks() {
    return content.snapshots().mappedBlocks();
  }

  @Override
  public long storedBytes() {
    return content.map().storedUnits() * NodeWord.UNIT_BYTES;
  }

  /** Whether the block's index page was lost and no queued write replaces the block. */
  boolean isLost(long address) {
    VolumeMap map = content.map(Address.snapshot(address));
    return map != null && pending.version(address) < 0 && map.isLost(Address.block(address));
  }

  /** The block's version after all queued entries are applied. */
  long versionToBe(long address) {
    long queued = pending.version(address);
    VolumeMap map = content.map(Address.snapshot(address));
    return queued >= 0 ? queued : map == null ? Version.NONE : map.version(Address.block(address));
  }

  private void answerGone(Callback done) {
    store.answerLater(result -> done.done(result == Result.OK ? Result.GONE : result));
  }

  private void checkRange(long first, long count) {
    check(
        first >= 0 && count > 0 && first + count <= BLOCKS_MAX,
        "blocks %s+%s are out of range",
        first,
        count);
  }
}
