package io.ashlar.store.pool;

import io.ashlar.block.BlockRun;
import io.ashlar.budget.BulkBudget;
import io.ashlar.model.BlockPositions;
import io.ashlar.model.ChangedExtents;
import io.ashlar.model.ExtentLayers;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.Snapshot;
import io.ashlar.store.RangeUsage;
import io.ashlar.store.ReplicaStore.Callback;
import io.ashlar.store.ReplicaStore.ExtentsCallback;
import io.ashlar.store.ReplicaStore.ReadCallback;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.ReplicaStore.TailCallback;
import io.ashlar.store.SpaceUse;
import io.ashlar.store.Strand;
import io.ashlar.store.engine.LogReplica;
import io.ashlar.store.schedule.IoOwner;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BiConsumer;

/**
 * A replica's part on one disk, as the pool calls it. The methods are those of {@link LogReplica},
 * and pass through the disk's {@link Strand}. The pool's loop only, after opening.
 */
final class Part {
  private final LogReplica log;
  private final PartChannel channel;
  private final ReservedAhead reservation;

  Part(PoolDisk disk, LogReplica log) {
    this.log = log;
    this.channel = new PartChannel(disk, log);
    this.reservation = new ReservedAhead(disk, log, channel);
  }

  /** For inspection while the store is idle. */
  LogReplica log() {
    return log;
  }

  // ---- with every request; these do not wait for a disk loop

  boolean reserve(int blocks, SpaceUse use) {
    return reservation.reserve(blocks, use);
  }

  void unreserve(int blocks) {
    reservation.unreserve(blocks);
  }

  void noteProgress(long watermark, long durableVersion) {
    channel.noteProgress(watermark, durableVersion);
  }

  void noteFlushed(long version) {
    channel.post(() -> log.noteFlushed(version));
  }

  long highestVersion() {
    return channel.highestVersion();
  }

  boolean isBusyWithOthers() {
    return channel.isBusyWithOthers();
  }

  long deviceLatencyNanos() {
    return channel.deviceLatencyNanos();
  }

  // ---- writes

  void applyIfNewer(BlockRun run, boolean reserved, Callback done) {
    BlockRun lent = channel.lend(run);
    channel.request(run.count(), () -> log.applyIfNewer(lent, reserved, channel.back(done)));
  }

  void applyRangeIfNewer(long firstBlock, long blocks, long version, Callback done) {
    channel.post(() -> log.applyRangeIfNewer(firstBlock, blocks, version, channel.back(done)));
  }

  void replace(BlockRun run, long keepFrom, Callback done) {
    BlockRun lent = channel.lend(run);
    channel.request(run.count(), () -> log.replace(lent, keepFrom, channel.back(done)));
  }

  void repair(BlockRun run, Callback done) {
    BlockRun lent = channel.lend(run);
    channel.post(() -> log.repair(lent, channel.back(done)));
  }

  void raiseExtents(long[] extents, long[] versions, Callback done) {
    channel.post(() -> log.raiseExtents(extents, versions, channel.back(done)));
  }

  void drop(long firstBlock, long endBlock, Callback done) {
    channel.post(() -> log.drop(firstBlock, endBlock, channel.back(done)));
  }

  void dropTombstones(long upToVersion) {
    channel.post(() -> log.dropTombstones(upToVersion));
  }

  void persistMeta(ReplicaMeta next, Callback done) {
    channel.post(() -> log.persistMeta(next, channel.back(done)));
  }

  void sync(Callback done) {
    channel.post(() -> log.sync(channel.back(done)));
  }

  void vouch(Callback done) {
    channel.post(() -> log.vouch(channel.back(done)));
  }

  void vouchIfChanged(Callback done) {
    channel.post(() -> log.vouchIfChanged(channel.back(done)));
  }

  void keepSnapshots(List<Snapshot> wanted, Callback done) {
    List<Snapshot> copy = List.copyOf(wanted);
    channel.post(() -> log.keepSnapshots(copy, channel.back(done)));
  }

  void remakeSnapshots(List<Snapshot> wanted, Callback done) {
    List<Snapshot> copy = List.copyOf(wanted);
    channel.post(() -> log.remakeSnapshots(copy, channel.back(done)));
  }

  // ---- reads

  void read(long firstBlock, int count, ReadCallback done) {
    channel.request(count, () -> log.read(firstBlock, count, channel.backWithRun(done)));
  }

  void read(long firstBlock, int count, IoOwner reader, ReadCallback done) {
    channel.request(count, () -> log.read(firstBlock, count, reader, channel.backWithRun(done)));
  }

  void readKept(long first, int count, ReadCallback done) {
    readKept(first, count, IoOwner.COPY, done);
  }

  void readKept(long first, int count, IoOwner reader, ReadCallback done) {
    channel.request(count, () -> log.readKept(first, count, reader, channel.backWithRun(done)));
  }

  void peek(long firstBlock, int count, ReadCallback done) {
    channel.post(() -> log.peek(firstBlock, count, channel.backWithRun(done)));
  }

  void keptExtents(int snapshot, long fromExtent, ExtentsCallback done) {
    channel.post(() -> log.keptExtents(snapshot, fromExtent, channel.backWith(done::done)::accept));
  }

  void above(long version, TailCallback done) {
    channel.post(() -> log.above(version, channel.backWith(done::done)::accept));
  }

  void extentsAbove(long version, long fromExtent, int limit, ExtentsCallback done) {
    channel.post(
        () -> log.extentsAbove(version, fromExtent, limit, channel.backWith(done::done)::accept));
  }

  void changes(
      long version, long fromExtent, long endExtent, BiConsumer<Result, ChangedExtents> done) {
    channel.post(() -> log.changes(version, fromExtent, endExtent, channel.backWith(done)));
  }

  void layers(long extent, long sinceVersion, BiConsumer<Result, ExtentLayers> done) {
    channel.post(() -> log.layers(extent, sinceVersion, channel.backWith(done)));
  }

  void positions(long firstBlock, BiConsumer<Result, BlockPositions> done) {
    channel.post(() -> log.positions(firstBlock, channel.backWith(done)));
  }

  // ---- state; these wait for the disk loop's present task

  ReplicaMeta meta() {
    return channel.get(log::meta);
  }

  boolean lacksTailMarks() {
    return log.lacksTailMarks();
  }

  List<Snapshot> snapshots() {
    return channel.get(() -> List.copyOf(log.snapshots()));
  }

  boolean isFolding() {
    return channel.get(log::isFolding);
  }

  RangeUsage usage(long firstBlock, long endBlock) {
    return channel.get(() -> log.usage(firstBlock, endBlock));
  }

  boolean holdsAnything(long firstBlock, long endBlock) {
    return channel.get(() -> log.holdsAnything(firstBlock, endBlock));
  }

  long blocksNearChanges(long version, long fromExtent) {
    return channel.get(() -> log.blocksNearChanges(version, fromExtent));
  }

  BulkBudget bulkBudget() {
    return channel.get(log::bulkBudget);
  }

  List<Long> corruptBlocks() {
    return channel.get(() -> List.copyOf(log.corruptBlocks()));
  }

  OptionalLong damagedExtent() {
    return channel.get(log::damagedExtent);
  }

  long durableWriteNanos() {
    return channel.get(log::durableWriteNanos);
  }

  long stalledNanos() {
    return channel.get(log::stalledNanos);
  }

  long mappedBlocks() {
    return channel.get(log::mappedBlocks);
  }

  long storedBytes() {
    return channel.get(log::storedBytes);
  }

  long snapshotBlocks() {
    return channel.get(log::snapshotBlocks);
  }

  long snapshotStoredBytes() {
    return channel.get(log::snapshotStoredBytes);
  }

  Map<Integer, Long> reclaimableBytes() {
    return channel.get(() -> Map.copyOf(log.reclaimableBytes()));
  }
}
