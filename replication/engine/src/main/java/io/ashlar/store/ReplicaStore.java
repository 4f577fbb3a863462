package io.ashlar.store;

import io.ashlar.block.BlockRun;
import io.ashlar.block.TailEntry;
import io.ashlar.budget.BulkBudget;
import io.ashlar.model.BlockPositions;
import io.ashlar.model.Blocks;
import io.ashlar.model.ChangedExtents;
import io.ashlar.model.ExtentLayers;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.Snapshot;
import io.ashlar.store.schedule.DiskScheduler;
import io.ashlar.store.schedule.IoClass;
import io.ashlar.store.schedule.IoOwner;
import io.ashlar.store.schedule.MonitoredDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * One replica's durable content. Loop thread only; callbacks never run inside the call.
 *
 * <p>Reads, peeks and repairs take {@link io.ashlar.model.Address}es, which may name a snapshot. An
 * unknown snapshot gives GONE.
 *
 * <p>An <i>applied</i> write is visible to reads and survives a process crash. It is
 * <i>durable</i>, surviving power loss, after {@link #sync}. Writes to one block are never
 * reordered.
 */
public interface ReplicaStore {
  /**
   * NO_SPACE: an unreserved write did not fit, and nothing changed. FAILED: no working disk is
   * left, which is final. GONE: the shard's disk has failed, or the replica was deleted.
   */
  enum Result {
    OK,
    NO_SPACE,
    FAILED,
    GONE
  }

  /** Called once, on the loop thread. */
  interface Callback {
    void done(Result result);
  }

  /** Takes ownership of the run's payload. */
  interface ReadCallback {
    void done(Result result, BlockRun run);
  }

  /** The metadata of the last completed {@link #persistMeta}, or from recovery. */
  ReplicaMeta meta();

  /**
   * False while recovery still reconciles the replica's disks. Until then only {@link #persistMeta}
   * may be called, and it waits.
   */
  default boolean isSettled() {
    return true;
  }

  /**
   * Whether all disks with shards of the replica work. If not, persisting a new resync attempt
   * ({@link ReplicaMeta#incomplete}) reallocates the missing shards.
   */
  default boolean isComplete() {
    return true;
  }

  /** First and end block of each reallocated range that the resync must copy in full, ascending. */
  default List<long[]> fresh() {
    return List.of();
  }

  /** Makes {@code next} durable; calls are executed in order. Done only after a completed sync. */
  void persistMeta(ReplicaMeta next, Callback done);

  /**
   * Records progress, to be piggybacked on the next batch. Ignores lower values and never forces a
   * write.
   */
  void noteProgress(long watermark, long durableVersion);

  /** Like {@link #noteProgress}, for {@link ReplicaMeta#flushedVersion}. */
  default void noteFlushed(long version) {}

  /**
   * Reserves space, so that an accepted write of this many blocks cannot fail for lack of it.
   * Returns false if only the space for trims, metadata and garbage collection is left.
   */
  boolean reserve(int blocks);

  /** Like {@link #reserve(int)}, but leaves the part of the disks' reserve that this use must. */
  default boolean reserve(int blocks, SpaceUse use) {
    return reserve(blocks);
  }

  /** Like {@link #peek}, without the blocks that a clone reads from its source. */
  default void peekOwn(long firstBlock, int count, ReadCallback done) {
    peek(firstBlock, count, done);
  }

  /** Releases an unused reservation. */
  void unreserve(int blocks);

  /**
   * Applies each DATA and TOMBSTONE block whose version is higher than the stored one; idempotent.
   * Takes ownership of the payload. If {@code reserved}, each DATA block consumes a reserved block;
   * otherwise the result may be NO_SPACE.
   */
  void applyIfNewer(BlockRun run, boolean reserved, Callback done);

  /**
   * Trims or zeroes a range with one version: every block whose version is lower becomes a
   * tombstone. Costs no more than the map's memory for the range.
   */
  void applyRangeIfNewer(long firstBlock, long blocks, long version, Callback done);

  /**
   * Overwrites blocks regardless of version, for a resync, except those stored with at least
   * version {@code keepFrom}. With a snapshot's address it changes that snapshot's own map. Takes
   * ownership of the payload; may give NO_SPACE.
   *
   * <p>A CORRUPT block is stored as corrupt, unless it has no version or this replica has the same
   * version, which may be intact.
   */
  void replace(BlockRun run, long keepFrom, Callback done);

  /**
   * Read repair: rewrites blocks that have the run's version but fail their checksum, and blocks
   * whose index page was lost. Takes ownership of the payload; may give NO_SPACE.
   */
  void repair(BlockRun run, Callback done);

  /** The snapshots, including queued ones, oldest first. */
  List<Snapshot> snapshots();

  /**
   * Creates and deletes snapshots to match the list. A new one holds all earlier writes up to its
   * version. A deleted one releases its space in the background.
   *
   * @param wanted oldest first
   * @param done GONE if a snapshot cannot be created, because a newer one exists or its number is
   *     still being merged
   */
  void keepSnapshots(List<Snapshot> wanted, Callback done);

  /**
   * Like {@link #keepSnapshots}, but waits for merges so that a resync can recreate deleted
   * snapshots. No writes are allowed meanwhile.
   */
  void remakeSnapshots(List<Snapshot> wanted, Callback done);

  /** Data blocks that only snapshots reference. */
  long snapshotBlocks();

  /** What those blocks take on the disks, after compression. */
  default long snapshotStoredBytes() {
    return snapshotBlocks() * Blocks.BLOCK_BYTES;
  }

  /**
   * The disk bytes that deleting one snapshot would free, by its number. Does no I/O: a snapshot
   * that has yet to be measured is left out, and is measured in the background.
   */
  default Map<Integer, Long> reclaimableBytes() {
    return Map.of();
  }

  /**
   * An extent that needs repair from another replica, in round-robin order; empty if none is known.
   */
  OptionalLong damagedExtent();

  /**
   * The addresses of blocks that a read or the scrubber found corrupt, ascending and bounded in
   * number. A block is listed until it is read intact, which needs no caller while {@link
   * #damagedExtent} is polled. Not persistent.
   */
  default List<Long> corruptBlocks() {
    return List.of();
  }

  /**
   * Makes everything that this replica applied before this call durable. Concurrent calls share
   * syncs.
   */
  void sync(Callback done);

  /**
   * Reads and verifies blocks. A block that fails is returned as CORRUPT, with its expected
   * checksum and no data, and with version 0 if its index page was lost.
   */
  void read(long firstBlock, int count, ReadCallback done);

  /** A read at its owner's priority. Gives GONE if the owner cancels it. */
  default void read(long firstBlock, int count, IoOwner owner, ReadCallback done) {
    read(firstBlock, count, done);
  }

  /** {@link DiskScheduler#admit} on the disk of this block. */
  default void admit(long block, IoClass ioClass, int bytes, Consumer<Runnable> work) {
    work.accept(() -> {});
  }

  /** Whether other volumes use one of its disks, and that device responds promptly. */
  default boolean isBusyWithOthers() {
    return false;
  }

  /** The highest {@link MonitoredDisk#latencyNanos} of the replica's disks. */
  default long deviceLatencyNanos() {
    return 0;
  }

  /** The highest {@link MonitoredDisk#durableWriteNanos} of the replica's disks. */
  default long durableWriteNanos() {
    return 0;
  }

  /** The highest {@link MonitoredDisk#stalledNanos} of the replica's disks. */
  default long stalledNanos() {
    return MonitoredDisk.IDLE;
  }

  /**
   * Returns kinds, versions and checksums without reading data. CORRUPT means a lost index page.
   */
  void peek(long firstBlock, int count, ReadCallback done);

  /** Receives a tail: empty unless OK. */
  interface TailCallback {
    void done(Result result, List<TailEntry> tail);
  }

  /**
   * Everything with a version above this: blocks, and ranges of tombstones. Ascending by first
   * block; adjacent blocks with consecutive versions may be one entry of several blocks.
   */
  void above(long version, TailCallback done);

  /** Expires tombstones up to this version; they become unmapped. */
  void dropTombstones(long upToVersion);

  /**
   * Extents with their versions, ascending. An extent's version is at least that of every block
   * ever applied in it; never lowered, durable like data.
   */
  record ExtentVersions(long[] extents, long[] versions) {}

  /** Receives extents; none unless OK. */
  interface ExtentsCallback {
    void done(Result result, ExtentVersions found);
  }

  /**
   * Syncs, then appends a witness batch, so that recovery cannot mistake later corruption of the
   * applied writes for a torn write.
   */
  void vouch(Callback done);

  /** The highest version ever applied, or 0. */
  long highestVersion();

  /** Raises extents to at least these versions (resync); durable with the next sync. */
  void raiseExtents(long[] extents, long[] versions, Callback done);

  /** Extents whose version is above this, at most {@code limit} from {@code fromExtent} on. */
  void extentsAbove(long version, long fromExtent, int limit, ExtentsCallback done);

  /**
   * Lists a page of the extents whose version is above this, with holes as ranges. A page may be
   * empty before the end. Without an override, every extent counts as data.
   */
  default void changes(long version, long fromExtent, BiConsumer<Result, ChangedExtents> done) {
    extentsAbove(
        version,
        fromExtent,
        512,
        (result, found) -> {
          List<ChangedExtents.Range> ranges = new ArrayList<>();
          for (int i = 0; found != null && i < found.extents().length; i++) {
            long extent = found.extents()[i];
            ranges.add(new ChangedExtents.Range(extent, extent + 1, found.versions()[i], true));
          }
          done.accept(
              result,
              new ChangedExtents(
                  ranges, ranges.isEmpty() ? ChangedExtents.END : ranges.getLast().end()));
        });
  }

  /**
   * Estimates, without I/O, the data blocks from an extent on whose 64 MiB changed since a version.
   */
  default long blocksNearChanges(long version, long fromExtent) {
    return 0;
  }

  /** Reads an extent's index, for the volume and the snapshots from this version on. */
  default void layers(long extent, long sinceVersion, BiConsumer<Result, ExtentLayers> done) {
    throw new UnsupportedOperationException("this store cannot read its index");
  }

  /**
   * Where the blocks of an extent are stored. Reads no data.
   *
   * @param firstBlock the address of the extent's first block, in the volume or a snapshot
   */
  default void positions(long firstBlock, BiConsumer<Result, BlockPositions> done) {
    peek(firstBlock, 1, (result, _) -> done.accept(result, BlockPositions.none()));
  }

  /** The memory for reading or writing this replica out of address order. */
  default BulkBudget bulkBudget() {
    return BulkBudget.NONE;
  }

  /** Number of blocks that hold data. */
  long mappedBlocks();

  /**
   * Disk bytes of the volume's data after compression. Includes log entry overhead only for packed
   * blocks.
   */
  long storedBytes();

  /** Whether recovery from a process crash may take an acknowledged, corrupt batch for torn. */
  default boolean lacksTailMarks() {
    return false;
  }
}
