package io.ashlar.runtime;

import io.ashlar.block.BlockRun;
import io.ashlar.budget.BulkBudget;
import io.ashlar.model.BlockPositions;
import io.ashlar.model.ChangedExtents;
import io.ashlar.model.ExtentLayers;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.Snapshot;
import io.ashlar.quarantine.Culprit;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.SpaceUse;
import io.ashlar.store.schedule.IoClass;
import io.ashlar.store.schedule.IoOwner;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A replica's store, whose callbacks name the replica if they throw. They run in the disk's
 * completions, so the whole disk would be quarantined otherwise.
 */
record BlamedStore(ReplicaStore store, Culprit culprit) implements ReplicaStore {
  private Callback blamed(Callback done) {
    return result -> {
      try {
        done.done(result);
      } catch (RuntimeException | Error failure) {
        culprit.blame(failure);
        throw failure;
      }
    };
  }

  @Override
  public ReplicaMeta meta() {
    return store.meta();
  }

  @Override
  public boolean isSettled() {
    return store.isSettled();
  }

  @Override
  public boolean isComplete() {
    return store.isComplete();
  }

  @Override
  public List<long[]> fresh() {
    return store.fresh();
  }

  @Override
  public void persistMeta(ReplicaMeta next, Callback done) {
    store.persistMeta(next, blamed(done));
  }

  @Override
  public void noteProgress(long watermark, long durableVersion) {
    store.noteProgress(watermark, durableVersion);
  }

  @Override
  public void noteFlushed(long version) {
    store.noteFlushed(version);
  }

  @Override
  public boolean reserve(int blocks) {
    return store.reserve(blocks);
  }

  @Override
  public boolean reserve(int blocks, SpaceUse use) {
    return store.reserve(blocks, use);
  }

  @Override
  public void peekOwn(long firstBlock, int count, ReadCallback done) {
    store.peekOwn(
        firstBlock, count, (result, found) -> culprit.run(() -> done.done(result, found)));
  }

  @Override
  public void unreserve(int blocks) {
    store.unreserve(blocks);
  }

  @Override
  public void applyIfNewer(BlockRun run, boolean reserved, Callback done) {
    store.applyIfNewer(run, reserved, blamed(done));
  }

  @Override
  public void applyRangeIfNewer(long firstBlock, long blocks, long version, Callback done) {
    store.applyRangeIfNewer(firstBlock, blocks, version, blamed(done));
  }

  @Override
  public void replace(BlockRun run, long keepFrom, Callback done) {
    store.replace(run, keepFrom, blamed(done));
  }

  @Override
  public void repair(BlockRun run, Callback done) {
    store.repair(run, blamed(done));
  }

  @Override
  public List<Snapshot> snapshots() {
    return store.snapshots();
  }

  @Override
  public void keepSnapshots(List<Snapshot> wanted, Callback done) {
    store.keepSnapshots(wanted, blamed(done));
  }

  @Override
  public void remakeSnapshots(List<Snapshot> wanted, Callback done) {
    store.remakeSnapshots(wanted, blamed(done));
  }

  @Override
  public long snapshotStoredBytes() {
    return store.snapshotStoredBytes();
  }

  @Override
  public long snapshotBlocks() {
    return store.snapshotBlocks();
  }

  @Override
  public Map<Integer, Long> reclaimableBytes() {
    return store.reclaimableBytes();
  }

  @Override
  public OptionalLong damagedExtent() {
    return store.damagedExtent();
  }

  @Override
  public List<Long> corruptBlocks() {
    return store.corruptBlocks();
  }

  @Override
  public void sync(Callback done) {
    store.sync(blamed(done));
  }

  @Override
  public void read(long firstBlock, int count, ReadCallback done) {
    store.read(firstBlock, count, (result, found) -> culprit.run(() -> done.done(result, found)));
  }

  @Override
  public void read(long firstBlock, int count, IoOwner owner, ReadCallback done) {
    store.read(
        firstBlock, count, owner, (result, found) -> culprit.run(() -> done.done(result, found)));
  }

  @Override
  public void admit(long block, IoClass ioClass, int bytes, Consumer<Runnable> work) {
    store.admit(block, ioClass, bytes, end -> culprit.run(() -> work.accept(end)));
  }

  @Override
  public boolean isBusyWithOthers() {
    return store.isBusyWithOthers();
  }

  @Override
  public long durableWriteNanos() {
    return store.durableWriteNanos();
  }

  @Override
  public long deviceLatencyNanos() {
    return store.deviceLatencyNanos();
  }

  @Override
  public long stalledNanos() {
    return store.stalledNanos();
  }

  @Override
  public void peek(long firstBlock, int count, ReadCallback done) {
    store.peek(firstBlock, count, (result, found) -> culprit.run(() -> done.done(result, found)));
  }

  @Override
  public void above(long version, TailCallback done) {
    store.above(version, (result, found) -> culprit.run(() -> done.done(result, found)));
  }

  @Override
  public void dropTombstones(long upToVersion) {
    store.dropTombstones(upToVersion);
  }

  @Override
  public void vouch(Callback done) {
    store.vouch(blamed(done));
  }

  @Override
  public long highestVersion() {
    return store.highestVersion();
  }

  @Override
  public void raiseExtents(long[] extents, long[] versions, Callback done) {
    store.raiseExtents(extents, versions, blamed(done));
  }

  @Override
  public void extentsAbove(long version, long fromExtent, int limit, ExtentsCallback done) {
    store.extentsAbove(
        version, fromExtent, limit, (result, found) -> culprit.run(() -> done.done(result, found)));
  }

  @Override
  public void changes(long version, long fromExtent, BiConsumer<Result, ChangedExtents> done) {
    store.changes(
        version, fromExtent, (result, found) -> culprit.run(() -> done.accept(result, found)));
  }

  @Override
  public long blocksNearChanges(long version, long fromExtent) {
    return store.blocksNearChanges(version, fromExtent);
  }

  @Override
  public void layers(long extent, long sinceVersion, BiConsumer<Result, ExtentLayers> done) {
    store.layers(
        extent, sinceVersion, (result, found) -> culprit.run(() -> done.accept(result, found)));
  }

  @Override
  public void positions(long firstBlock, BiConsumer<Result, BlockPositions> done) {
    store.positions(firstBlock, (result, found) -> culprit.run(() -> done.accept(result, found)));
  }

  @Override
  public BulkBudget bulkBudget() {
    return store.bulkBudget();
  }

  @Override
  public long mappedBlocks() {
    return store.mappedBlocks();
  }

  @Override
  public long storedBytes() {
    return store.storedBytes();
  }

  @Override
  public boolean lacksTailMarks() {
    return store.lacksTailMarks();
  }
}
