package io.ashlar.protocol.replica;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;

import io.ashlar.model.Blocks;
import io.ashlar.model.ChangedExtents;
import io.ashlar.model.ChangedExtents.Range;
import io.ashlar.model.CloneSource;
import io.ashlar.model.ResyncMarks;
import io.ashlar.model.Version;
import io.ashlar.store.ReplicaStore;
import io.ashlar.wire.Sweep;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * One pass over the volume in address order. It lists what changed on a source or on the target
 * (I14), applies holes as ranges, and runs an {@link ExtentCopy} for each extent with data.
 * Scattered blocks take a detour through a {@link SweepWindow}. Behind the cursor, the live stream
 * keeps the volume and its snapshots current. Loop thread only.
 */
final class ExtentSweep {
  private static final int COPIES_MAX = 64;

  /** What live writes may add to the target before the source's next listing shows them. */
  private static final int SURPLUS_BLOCKS_MAX = 1024;

  private final SweepContext context;
  private final ReplicaStore store;
  private final SweepTransfer transfer;
  private final SweepBases bases;
  private final SweepEstimate estimate = new SweepEstimate();
  private final TreeSet<Long> copying = new TreeSet<>();

  /** What is left of the last page, with its base and each extent's share of the estimate. */
  private final Deque<Long> listed = new ArrayDeque<>();

  private SweepWindow window;
  private long earlierSteps;
  private ResyncMarks.Mark base;
  private double weight;
  private long listedEnd;
  private boolean listing;

  /** This pass only frees what the source no longer has, and fetches nothing. */
  private final boolean releasesOnly;

  /** The most that the target should hold: what it began with, or what the source has. */
  private long blocksMax;

  private Optional<ExtentSweep> release = Optional.empty();

  ExtentSweep(SweepContext context, SweepTransfer transfer, SweepBases bases) {
    this(context, transfer, bases, false);
  }

  private ExtentSweep(
      SweepContext context, SweepTransfer transfer, SweepBases bases, boolean releasesOnly) {
    this.releasesOnly = releasesOnly;
    this.context = context;
    this.store = context.store();
    this.transfer = transfer;
    this.bases = bases;
    this.window = new SweepWindow(context, transfer, true);
    this.blocksMax = ownBlocks();
  }

  /** Every extent below this is copied and verified. */
  long cursor() {
    long next =
        !copying.isEmpty() ? copying.first() : !listed.isEmpty() ? listed.peek() : listedEnd;
    return Math.min(next, window.plan().firstExtent());
  }

  long doneBytes() {
    long copied =
        Math.max(transfer.receivedBytes(), isRebuild() ? estimate.bytesOf(ownBlocks()) : 0);
    return copied + windowSteps() + release.map(ExtentSweep::windowSteps).orElse(0L);
  }

  long leftBytes() {
    long left =
        estimate.leftBytes(
            ownBlocks(), transfer.receivedBytes(), window.plan().blocksLeft(), isRebuild());
    return cursor() == ChangedExtents.END ? 0 : Math.max(0, left - windowSteps());
  }

  /** Each counts as a byte done, or the controller would take minutes of comparing for a stall. */
  private long windowSteps() {
    return earlierSteps + window.plan().steps();
  }

  private boolean isRebuild() {
    return bases.base() == Version.NONE;
  }

  private long ownBlocks() {
    return store.mappedBlocks() + store.snapshotBlocks();
  }

  /** The transfer has ended. */
  void close() {
    window.plan().dropBlocks();
  }

  /**
   * In address order, new blocks can arrive before the trims that made space for them. Once the
   * target outgrows the source or its pool, a second pass therefore runs ahead and frees all it
   * can.
   */
  private boolean awaitsRelease() {
    if (release.isEmpty()
        && !releasesOnly
        && (ownBlocks() > blocksMax + SURPLUS_BLOCKS_MAX || transfer.lackedSpace())) {
      ExtentSweep ahead = new ExtentSweep(context, transfer, bases, true);
      ahead.listedEnd = cursor();
      release = Optional.of(ahead);
      context.log("event=resync_frees_space from_extent=" + ahead.listedEnd);
    }
    if (release.isEmpty() || transfer.hasReleased()) {
      return false;
    }
    release.get().pump();
    if (release.get().cursor() == ChangedExtents.END) {
      transfer.released();
    }
    return !transfer.hasReleased();
  }

  void pump() {
    if (awaitsRelease()) {
      return;
    }
    boolean allStarted = listed.isEmpty() && listedEnd == ChangedExtents.END;
    if (copying.isEmpty() && (allStarted || !window.hasRoom())) {
      window.endCollecting();
    }
    window.pump();
    while (mayCopy() && window.isFetched()) {
      long extent = window.plan().takeExtent();
      if (!window.plan().hasExtents()) {
        earlierSteps += window.plan().steps();
        window = new SweepWindow(context, transfer, false);
      }
      copy(extent, baseAt(extent).version(), 0, ExtentCopy.Deferral.NEVER);
    }
    while (mayCopy() && window.hasRoom() && !listed.isEmpty()) {
      window.plan().visit();
      copy(
          listed.poll(),
          base.version(),
          weight,
          releasesOnly ? ExtentCopy.Deferral.ALWAYS : window);
    }
    if (transfer.isGranted() && listed.isEmpty() && !listing && listedEnd < ChangedExtents.END) {
      listing = true;
      base = baseAt(listedEnd);
      listSource(
          base.version(),
          listedEnd,
          changes ->
              transfer.afterStream(
                  changes.highest(), () -> listOwn(own -> findHoles(changes, own))));
    }
  }

  private void listSource(long above, long fromExtent, Consumer<Sweep.Changes> then) {
    new SourceQuery<>(
            transfer,
            fromExtent,
            Sweep.Changes.class,
            id -> new Sweep.ListChanges(id, context.status().promise(), above, fromExtent),
            (_, changes) -> then.accept(changes))
        .send();
  }

  private boolean mayCopy() {
    return transfer.isGranted() && copying.size() < COPIES_MAX;
  }

  /** Even an empty linked clone has everything that the volume began with. */
  private ResyncMarks.Mark baseAt(long extent) {
    ResyncMarks.Mark known = bases.at(extent);
    if (bases.diverged()) {
      return known;
    }
    long inherited = store.meta().source().map(CloneSource::settled).orElse(Version.NONE);
    return new ResyncMarks.Mark(known.end(), Math.max(known.version(), inherited));
  }

  private void copy(long extent, long itsBase, double itsWeight, ExtentCopy.Deferral deferral) {
    copying.add(extent);
    new ExtentCopy(
            context,
            transfer,
            extent,
            itsBase,
            deferral,
            () -> {
              copying.remove(extent);
              estimate.copied(itsWeight);
              transfer.pump();
            })
        .start();
  }

  private void listOwn(Consumer<ChangedExtents> then) {
    store.changes(base.version(), listedEnd, transfer.ifOk(then));
  }

  /**
   * With snapshots a trim visits every leaf with data, and live writes wait behind it. So the page
   * then ends after one page of the target's data.
   */
  private void findHoles(Sweep.Changes changes, ChangedExtents own) {
    ChangedExtents missing =
        changes.page().endingAt(base.end()).merge(own, ExtentSweep::missingHole);
    if (missing.ranges().isEmpty()) {
      findErased(changes, own.endingAt(missing.end()));
    } else if (store.snapshots().isEmpty()) {
      applyHoles(changes, missing);
    } else {
      store.changes(
          Version.NONE,
          missing.ranges().getFirst().first(),
          transfer.ifOk(held -> applyHoles(changes, missing.endingAt(held.end()))));
    }
  }

  /** The tombstones also give the extents their versions, which a later resync relies on. */
  private void applyHoles(Sweep.Changes changes, ChangedExtents missing) {
    long endBlock = Blocks.blocksIn(store.meta().sizeBytes());
    List<Consumer<ReplicaStore.Callback>> trims = new ArrayList<>();
    for (Range hole : missing.ranges()) {
      long first = hole.first() * EXTENT_BLOCKS;
      long end = hole.end() * EXTENT_BLOCKS;
      long blocks = (end - EXTENT_BLOCKS < endBlock ? Math.min(end, endBlock) : end) - first;
      trims.add(done -> store.applyRangeIfNewer(first, blocks, hole.version(), done));
    }

    // The trims have freed stale blocks or passed them to snapshots, so the target lists again.
    Consumer<Void> listAgain =
        _ -> listOwn(after -> findErased(changes, after.endingAt(missing.end())));
    transfer.apply(trims, result -> transfer.ifOk(listAgain).accept(result, null));
  }

  private static Range missingHole(Range theirs, Range own) {
    boolean isHole = theirs != null && !theirs.hasData();
    return isHole && (own == null || own.version() < theirs.version()) ? theirs : null;
  }

  /**
   * A trim that only the target applied may have erased data from before the base, which neither
   * page lists. The source lists all its data there, since such a hole can span terabytes.
   */
  private void findErased(Sweep.Changes changes, ChangedExtents own) {
    ChangedExtents stray = changes.page().merge(own, ExtentSweep::strayHole);
    if (stray.ranges().isEmpty() || base.version() == Version.NONE) {
      enqueue(changes, own);
      return;
    }
    listSource(
        Version.NONE,
        stray.ranges().getFirst().first(),
        held -> {
          ChangedExtents erased =
              held.page().merge(stray, (theirs, hole) -> hole == null ? null : theirs);
          enqueue(changes, erased.merge(own, ExtentSweep::preferringData));
        });
  }

  private static Range strayHole(Range theirs, Range own) {
    return theirs == null && own != null && !own.hasData() ? own : null;
  }

  private static Range preferringData(Range theirs, Range own) {
    return theirs != null && theirs.hasData() ? theirs : own;
  }

  private void enqueue(Sweep.Changes changes, ChangedExtents own) {
    listedEnd = own.end();
    blocksMax = Math.max(blocksMax, changes.sizes().allBlocks());
    changes
        .page()
        .merge(own, ExtentSweep::preferringData)
        .below(listedEnd)
        .extentsWithData()
        .forEach(listed::add);
    weight =
        estimate.listed(changes.sizes(), changes.page().extentsWithData().count(), listed.size());
    listing = false;
    transfer.pump();
  }
}
