package io.ashlar.runtime;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.block.PayloadPool;
import io.ashlar.block.Runs;
import io.ashlar.model.Address;
import io.ashlar.model.Blocks;
import io.ashlar.model.CloneSource;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.Snapshot;
import io.ashlar.model.Version;
import io.ashlar.model.internal.ChangedExtents;
import io.ashlar.model.internal.ExtentLayers;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Callback;
import io.ashlar.store.ReplicaStore.ExtentVersions;
import io.ashlar.store.ReplicaStore.ExtentsCallback;
import io.ashlar.store.ReplicaStore.ReadCallback;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.ReplicaStore.TailCallback;
import io.ashlar.store.internal.IoClass;
import io.ashlar.store.internal.IoOwner;
import io.ashlar.store.internal.Layers;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;

/**
 * A clone's replica as an overlay: until {@link CloneHydrator} has finished, unmapped blocks are
 * read from the source snapshot on the same node. Afterwards it only delegates.
 *
 * <p>The clone's writes have higher versions than the source's blocks, so arrival order does not
 * matter, provided that trims keep their tombstones. No snapshot may be taken during hydration.
 * Loop thread only.
 */
final class ClonedStore implements ReplicaStore {
  /** Whether the source's copy can answer. */
  enum SourceState {
    HERE,
    /** It is being made good, or the node has just started. */
    NOT_NOW,
    /** It lacks the snapshot, or is gone. */
    GONE
  }

  /** Where the source's copy is looked for, each time anew. */
  interface Sources {
    SourceState state(CloneSource source);

    /** Only while it is HERE. */
    ReplicaStore store(CloneSource source);
  }

  /** {@link ReplicaStore#read} or {@link ReplicaStore#peek}. */
  private interface Look {
    void at(ReplicaStore store, long firstBlock, int count, ReadCallback done);
  }

  private final ReplicaStore own;
  private final Sources sources;
  private final PayloadPool pool;
  private OptionalLong damaged = OptionalLong.empty();

  ClonedStore(ReplicaStore own, Sources sources, PayloadPool pool) {
    this.own = own;
    this.sources = sources;
    this.pool = pool;
  }

  private boolean filled() {
    return own.meta().source().isEmpty();
  }

  private CloneSource source() {
    return own.meta().source().orElseThrow();
  }

  private SourceState sourceState() {
    return sources.state(source());
  }

  /** An extent of which the source has lost something, for another copy to make it good here. */
  void damagedInSource(OptionalLong extent) {
    damaged = extent;
  }

  // ---- what the source may have to answer

  @Override
  public void read(long firstBlock, int count, ReadCallback done) {
    look(ReplicaStore::read, firstBlock, count, done);
  }

  @Override
  public void read(long firstBlock, int count, IoOwner owner, ReadCallback done) {
    look(
        (store, first, blocks, then) -> store.read(first, blocks, owner, then),
        firstBlock,
        count,
        done);
  }

  @Override
  public void admit(long block, IoClass ioClass, int bytes, Consumer<Runnable> work) {
    own.admit(block, ioClass, bytes, work);
  }

  @Override
  public long stalledNanos() {
    return own.stalledNanos();
  }

  @Override
  public void peek(long firstBlock, int count, ReadCallback done) {
    look(ReplicaStore::peek, firstBlock, count, done);
  }

  private void look(Look look, long firstBlock, int count, ReadCallback done) {
    if (filled()) {
      look.at(own, firstBlock, count, done);
      return;
    }
    look.at(
        own,
        firstBlock,
        count,
        (result, run) -> {
          if (result == Result.OK && run.has(BlockKind.UNMAPPED)) {
            lookBelow(look, run, done);
          } else {
            done.done(result, run);
          }
        });
  }

  private void lookBelow(Look look, BlockRun run, ReadCallback done) {
    if (filled()) {
      again(look, run, done);
    } else if (sourceState() != SourceState.HERE) {
      done.done(Result.OK, Runs.over(run, unknown(run), pool));
    } else {
      CloneSource source = source();
      ReplicaStore store = sources.store(source);
      long left = Blocks.blocksIn(store.meta().sizeBytes()) - run.firstBlock();
      if (left <= 0) {
        done.done(Result.OK, run);
        return;
      }
      look.at(
          store,
          Address.of(source.snapshot().number(), run.firstBlock()),
          (int) Math.min(run.count(), left),
          (result, lower) -> {
            if (result == Result.OK) {
              done.done(Result.OK, Runs.over(run, lower, pool));
            } else if (filled()) {
              again(look, run, done);
            } else {
              done.done(Result.OK, Runs.over(run, unknown(run), pool));
            }
          });
    }
  }

  /** What was missing when it was looked at has come meanwhile. */
  private void again(Look look, BlockRun run, ReadCallback done) {
    run.release();
    look.at(own, run.firstBlock(), run.count(), done);
  }

  /** For whoever reads: another copy has to answer. */
  private static BlockRun unknown(BlockRun run) {
    BlockKind[] kinds = new BlockKind[run.count()];
    Arrays.fill(kinds, BlockKind.CORRUPT);
    return new BlockRun(
        run.firstBlock(), kinds, new long[kinds.length], new int[kinds.length], null);
  }

  /** What another copy has and the source has lost is kept here, as if it had come from there. */
  @Override
  public void repair(BlockRun run, Callback done) {
    if (filled()) {
      own.repair(run, done);
      return;
    }
    own.peek(
        run.firstBlock(),
        run.count(),
        (result, its) -> {
          if (result == Result.OK && its.has(BlockKind.UNMAPPED)) {
            own.applyIfNewer(run, false, done);
          } else {
            own.repair(run, done);
          }
        });
  }

  @Override
  public void extentsAbove(long version, long fromExtent, int limit, ExtentsCallback done) {
    boolean all = filled() || version >= source().settled();
    own.extentsAbove(
        version,
        fromExtent,
        limit,
        (result, its) -> {
          if (result != Result.OK || all) {
            done.done(result, its);
          } else if (filled()) {
            own.extentsAbove(version, fromExtent, limit, done); // some have come meanwhile
          } else if (sourceState() == SourceState.HERE) {
            CloneSource source = source();
            sources
                .store(source)
                .extentsAbove(
                    Version.NONE,
                    fromExtent,
                    limit,
                    (known, below) -> done.done(known, union(its, below, source, limit)));
          } else {
            done.done(Result.GONE, null);
          }
        });
  }

  /**
   * Each has its first ones, so the first ones of both are among them. The source may have grown
   * since: what is behind this volume's end nobody can be asked for.
   */
  private ExtentVersions union(
      ExtentVersions its, ExtentVersions below, CloneSource source, int limit) {
    if (below == null) {
      return null;
    }
    long end = Blocks.extentsIn(meta().sizeBytes());
    Map<Long, Long> all = new TreeMap<>();
    for (long extent : below.extents()) {
      if (extent < end) {
        all.put(extent, source.snapshot().version());
      }
    }
    for (int i = 0; i < its.extents().length; i++) {
      all.merge(its.extents()[i], its.versions()[i], Math::max);
    }
    return new ExtentVersions(
        all.keySet().stream().limit(limit).mapToLong(Long::longValue).toArray(),
        all.values().stream().limit(limit).mapToLong(Long::longValue).toArray());
  }

  @Override
  public void changes(long version, long fromExtent, BiConsumer<Result, ChangedExtents> done) {
    boolean wasFilled = filled();
    own.changes(
        version,
        fromExtent,
        (result, its) -> {
          if (result != Result.OK || wasFilled) {
            done.accept(result, its);
          } else if (filled()) {
            own.changes(version, fromExtent, done);
          } else if (sourceState() == SourceState.HERE) {
            addSourceData(version, fromExtent, its, done);
          } else {
            done.accept(Result.GONE, null);
          }
        });
  }

  /** An extent is a hole only if the source has no data beneath it. */
  private void addSourceData(
      long version, long fromExtent, ChangedExtents its, BiConsumer<Result, ChangedExtents> done) {
    boolean lacksSource = version < source().settled();
    BinaryOperator<ChangedExtents.Range> overlay =
        (upper, lower) ->
            lower != null && lower.hasData() && (upper != null || lacksSource) ? lower : upper;
    sources
        .store(source())
        .changes(
            Version.NONE,
            fromExtent,
            (result, below) -> {
              if (filled()) { // the source may have dropped its snapshot
                own.changes(version, fromExtent, done);
              } else if (result != Result.OK || sourceState() != SourceState.HERE) {
                done.accept(Result.GONE, null);
              } else {
                done.accept(
                    result, its.merge(below, overlay).below(Blocks.extentsIn(meta().sizeBytes())));
              }
            });
  }

  @Override
  public long blocksNearChanges(long version, long fromExtent) {
    long blocks = own.blocksNearChanges(version, fromExtent);
    return filled() || version >= source().settled() || sourceState() != SourceState.HERE
        ? blocks
        : Math.max(blocks, sources.store(source()).blocksNearChanges(Version.NONE, fromExtent));
  }

  @Override
  public void layers(long extent, long sinceVersion, BiConsumer<Result, ExtentLayers> done) {
    if (filled()) {
      own.layers(extent, sinceVersion, done);
      return;
    }
    own.layers(
        extent,
        sinceVersion,
        (result, its) ->
            peek(
                extent << Blocks.EXTENT_SHIFT,
                Blocks.EXTENT_BLOCKS,
                (peeked, run) -> {
                  if (filled()) { // it may have snapshots by now
                    own.layers(extent, sinceVersion, done);
                  } else if (result != Result.OK || peeked != Result.OK) {
                    done.accept(Result.GONE, null);
                  } else {
                    done.accept(result, Layers.withoutSnapshots(its.version(), run));
                  }
                }));
  }

  /** A volume that was made from something is not empty, and must not be formatted. */
  @Override
  public long mappedBlocks() {
    return filled() ? own.mappedBlocks() : Math.max(1, own.mappedBlocks());
  }

  @Override
  public boolean isComplete() {
    return own.isComplete() && (filled() || sourceState() != SourceState.GONE);
  }

  @Override
  public List<Long> corruptBlocks() {
    return own.corruptBlocks();
  }

  @Override
  public OptionalLong damagedExtent() {
    OptionalLong its = own.damagedExtent();
    return its.isPresent() || filled() ? its : damaged;
  }

  /** A tombstone hides what the source has. */
  @Override
  public void dropTombstones(long upToVersion) {
    if (filled()) {
      own.dropTombstones(upToVersion);
    }
  }

  /** Where another copy has nothing any more, this one has to hide what the source has. */
  @Override
  public void replace(BlockRun run, long keepFrom, Callback done) {
    own.replace(filled() ? run : hiding(run, source().snapshot().version()), keepFrom, done);
  }

  private static BlockRun hiding(BlockRun run, long version) {
    BlockKind[] kinds = run.kinds().clone();
    long[] versions = run.versions().clone();
    for (int i = 0; i < kinds.length; i++) {
      if (kinds[i] == BlockKind.UNMAPPED) {
        kinds[i] = BlockKind.TOMBSTONE;
        versions[i] = version;
      }
    }
    return new BlockRun(run.firstBlock(), kinds, versions, run.crcs(), run.seals(), run.payload());
  }

  // ---- the copy's own business

  @Override
  public ReplicaMeta meta() {
    return own.meta();
  }

  @Override
  public boolean isSettled() {
    return own.isSettled();
  }

  @Override
  public List<long[]> fresh() {
    return own.fresh();
  }

  @Override
  public void persistMeta(ReplicaMeta next, Callback done) {
    own.persistMeta(next, done);
  }

  @Override
  public void noteProgress(long watermark, long durableVersion) {
    own.noteProgress(watermark, durableVersion);
  }

  @Override
  public boolean reserve(int blocks) {
    return own.reserve(blocks);
  }

  @Override
  public void unreserve(int blocks) {
    own.unreserve(blocks);
  }

  @Override
  public void applyIfNewer(BlockRun run, boolean reserved, Callback done) {
    own.applyIfNewer(run, reserved, done);
  }

  @Override
  public void applyRangeIfNewer(long firstBlock, long blocks, long version, Callback done) {
    own.applyRangeIfNewer(firstBlock, blocks, version, done);
  }

  @Override
  public List<Snapshot> snapshots() {
    return own.snapshots();
  }

  @Override
  public void keepSnapshots(List<Snapshot> wanted, Callback done) {
    own.keepSnapshots(wanted, done);
  }

  @Override
  public void remakeSnapshots(List<Snapshot> wanted, Callback done) {
    own.remakeSnapshots(wanted, done);
  }

  @Override
  public long snapshotBlocks() {
    return own.snapshotBlocks();
  }

  @Override
  public void sync(Callback done) {
    own.sync(done);
  }

  @Override
  public void above(long version, TailCallback done) {
    own.above(version, done);
  }

  @Override
  public void vouch(Callback done) {
    own.vouch(done);
  }

  @Override
  public long highestVersion() {
    return own.highestVersion();
  }

  @Override
  public void raiseExtents(long[] extents, long[] versions, Callback done) {
    own.raiseExtents(extents, versions, done);
  }

  @Override
  public long storedBytes() {
    return own.storedBytes();
  }

  @Override
  public Map<Integer, Long> reclaimableBytes() {
    return own.reclaimableBytes();
  }

  @Override
  public boolean lacksTailMarks() {
    return own.lacksTailMarks();
  }
}
