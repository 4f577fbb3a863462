package io.ashlar.store.gc;

import io.ashlar.block.PayloadPool;
import io.ashlar.env.Disk;
import io.ashlar.env.Timers;
import io.ashlar.store.format.EntryKind;
import io.ashlar.store.log.LogSequence;
import io.ashlar.store.log.LogStream;
import io.ashlar.store.map.MapCache;
import io.ashlar.store.map.Steps;
import io.ashlar.store.read.SummaryReader;
import io.ashlar.store.replica.OpenReplica;
import io.ashlar.store.segment.PlacedEntry;
import io.ashlar.store.segment.Segments;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/**
 * Garbage collection by segment cleaning: copies a victim's live blocks to the GC stream and marks
 * its live index pages dirty. The next checkpoint frees it. This copying is the main source of
 * write amplification.
 *
 * <p>Invariant: a move takes effect only if the map still points at the old location. Control
 * entries need no copying, because the checkpoint that frees the segment covers them. One segment
 * at a time; loop thread only.
 *
 * <p>The first pass over a victim trusts the marks of dead blocks and the shortcuts of {@link
 * SnapshotSearch}. A block that it misses keeps the segment's live count above zero, so it is not
 * lost (I19), and an exhaustive pass then finds it.
 *
 * <p>While the disk buffers map updates and the marks explain a victim's live count, its blocks
 * move without a lookup. The victim then stays live until the {@link BufferSweeper} has merged
 * them.
 */
public final class SegmentCleaner {
  /** Callbacks into the engine. */
  public interface Host {
    /** The replica with this number, or null if it was deleted. */
    OpenReplica replica(int number);

    /** Cleaning of a segment has finished. */
    void collected(int blocks);

    /** Runs a lookup that reads the disk, in its turn. It runs its argument when it has ended. */
    default void admitLookup(Consumer<Runnable> lookup) {
      lookup.accept(() -> {});
    }

    /** Whether clients would wait behind the cleaner's requests. */
    default boolean hasClients() {
      return false;
    }

    /** Whether dead subtrees still count as live. */
    default boolean isReclaiming() {
      return false;
    }

    /** Whether a flush or a checkpoint is writing the dirty index pages, or has space to. */
    default boolean mayClearDirtyPages() {
      return false;
    }
  }

  /** Entries ordered together: a segment of uncompressed blocks, or part of a denser one. */
  private static final int ORDERED_AT_ONCE = 16_384;

  /**
   * One use of a segment.
   *
   * @param sequence tells whether the segment was freed and reused since
   */
  private record Use(int segment, long sequence) {}

  /** A victim that is empty once the sweep has passed this position. */
  private record Awaiting(Use use, BufferSweeper.Position position) {}

  private final VictimChunk.Context context;
  private final Segments segments;
  private final SummaryReader summaries;
  private final LogSequence sequence;
  private final MapCache cache;

  private final BufferSweeper sweeper;
  private final Host host;
  private final ArrayDeque<Awaiting> awaiting = new ArrayDeque<>();
  private final Chunks chunks = new Chunks();

  /** Victims that still had live data after a pass with shortcuts. */
  private final ArrayDeque<Use> unfinished = new ArrayDeque<>();

  /** Data victims that were given up for lack of a segment, until the next checkpoint. */
  private final List<Use> postponed = new ArrayList<>();

  /** Set while no block can move. */
  private boolean indexOnly;

  private boolean givenUp;

  /** Null between victims. */
  private VictimPass pass;

  /** The entries after {@link #entries}, in log order. */
  private Iterator<PlacedEntry> unordered = Collections.emptyIterator();

  private List<PlacedEntry> entries = List.of();

  /** If false, the victim may hold live blocks that are not in {@link #entries}. */
  private boolean allListed;

  private boolean urgentVictim;

  private boolean waits;
  private double lag;
  private int next;
  private int movedBlocks;
  private boolean stopped;

  public SegmentCleaner(
      Disk disk,
      PayloadPool pool,
      Timers timers,
      Segments segments,
      SummaryReader summaries,
      LogSequence sequence,
      MapCache cache,
      LogStream stream,
      BufferSweeper sweeper,
      Host host) {
    this.context =
        new VictimChunk.Context(disk, pool, timers, segments, cache, stream, host, () -> stopped);
    this.segments = segments;
    this.summaries = summaries;
    this.sequence = sequence;
    this.cache = cache;

    this.sweeper = sweeper;
    this.host = host;
  }

  public void stop() {
    stopped = true;
    summaries.stop();
  }

  boolean busy() {
    return pass != null;
  }

  /**
   * Starts on a victim unless one is in progress.
   *
   * @param urgent choose greedily instead of by cost-benefit
   * @return false if no segment is worth cleaning
   */
  boolean start(boolean urgent) {
    if (stopped || pass != null) {
      return true;
    }
    urgentVictim = urgent;
    if (indexOnly) {
      return clean(segments.selectHalfDead(), false);
    }
    // Dead subtrees explain a remainder, and an exhaustive pass would search for them in vain.
    return (!host.isReclaiming() && repeatUnfinished())
        || clean(segments.selectVictim(sequence.lsn(), urgent), false)
        || (urgent && repeatUnfinished());
  }

  /** The victims that wait for the sweep. One that outlasts its lap gets an exhaustive pass. */
  int awaiting() {
    awaiting.removeIf(it -> !holdsLiveData(it.use.segment, it.use.sequence));
    while (!awaiting.isEmpty() && sweeper.hasPassed(awaiting.peek().position)) {
      unfinished.add(awaiting.remove().use);
    }
    return awaiting.size();
  }

  /** Ends the victim with its present chunk, and cleans only index segments from then on. */
  public void giveUpMoves() {
    indexOnly = true;
    givenUp = pass != null;
  }

  /** A checkpoint may have freed segments. */
  void allowMoves() {
    indexOnly = false;
    for (Use use : postponed) {
      if (holdsLiveData(use.segment, use.sequence)) {
        segments.includeInGc(use.segment);
      }
    }
    postponed.clear();
  }

  private boolean repeatUnfinished() {
    while (!unfinished.isEmpty()) {
      Use use = unfinished.remove();
      if (holdsLiveData(use.segment, use.sequence)) {
        return clean(use.segment, true);
      }
    }
    return false;
  }

  private boolean holdsLiveData(int segment, long itsSequence) {
    return segments.sequence(segment) == itsSequence && segments.liveUnits(segment) > 0;
  }

  /** Starts on a nearly dead segment, if there is one and no victim is in progress. */
  void startNearlyDead() {
    if (!stopped && pass == null && !indexOnly) {
      clean(segments.selectNearlyDead(), false);
    }
  }

  /** Whether a checkpoint must precede the next victim, while the dirty pages still fit. */
  boolean needsCheckpoint() {
    return pass == null && cache.isTooDirty() && !host.mayClearDirtyPages();
  }

  /** See {@link CleanerPace#besideClients}. */
  void setLag(double next) {
    lag = Math.clamp(next, 0, 1);
  }

  /** Whether the cleaner waits for a flush or for the sweep, and need not any more. */
  boolean mayResume() {
    return waits && !stopped && !mustWait();
  }

  void resume() {
    if (mayResume()) {
      waits = false;
      chunks.start();
    }
  }

  /**
   * Backpressure, which keeps the dirty pages within the space for a checkpoint. If nothing can
   * write them, the cleaner finishes its victim, which that checkpoint can then use.
   */
  private boolean mustWait() {
    if (cache.isTooDirty()) {
      return host.mayClearDirtyPages();
    }
    // A full buffer would send both moves and clients' writes back to their leaves.
    return pass.mayBuffer && cache.bufferBudget().isOpen() && cache.bufferBudget().isNearlyFull();
  }

  private boolean clean(int segment, boolean again) {
    if (segment < 0) {
      return false;
    }
    pass = new VictimPass(segments, segment, again);
    segments.excludeFromGc(segment);
    summaries.read(segment, this::summaryRead);
    return true;
  }

  private void summaryRead(List<PlacedEntry> found, boolean exact) {
    unordered = found.iterator();
    allListed = exact;
    pass.mayBuffer =
        exact
            && !urgentVictim
            && !pass.isExhaustive()
            && cache.bufferBudget().isOpen()
            && pass.marksAddUp(found);
    givenUp |= indexOnly && found.stream().anyMatch(it -> it.entry().isBlock());
    next = 0;
    chunks.start();
  }

  private boolean hasNextEntry() {
    if (next == entries.size() && unordered.hasNext()) {
      List<PlacedEntry> window = new ArrayList<>();
      while (unordered.hasNext() && window.size() < ORDERED_AT_ONCE) {
        window.add(unordered.next());
      }
      entries = CleaningOrder.of(window);
      next = 0;
    }
    return next < entries.size();
  }

  private void done() {
    if (holdsLiveData(pass.segment, pass.sequence)) {
      if (givenUp) {
        postponed.add(new Use(pass.segment, pass.sequence));
      } else if (pass.buffered) {
        awaiting.add(new Awaiting(new Use(pass.segment, pass.sequence), sweeper.afterOneLap()));
      } else if (pass.tookShortcut) {
        unfinished.add(new Use(pass.segment, pass.sequence));
      } else if (allListed) {
        segments.markCleaned(pass.segment, sequence.lsn());
      }
    }
    pass = null;
    givenUp = false;
    if (!indexOnly) {
      allowMoves();
    }
    unordered = Collections.emptyIterator();
    entries = List.of();
    host.collected(movedBlocks);
    movedBlocks = 0;
  }

  /** Iterates over chunks without recursion, since dead chunks complete synchronously. */
  private final class Chunks extends Steps {
    @Override
    protected boolean step() {
      return startNextChunk();
    }

    void chunkDone(int moved) {
      movedBlocks += moved;
      stepped();
    }
  }

  /** False if nothing is left, or the cleaner must wait. */
  private boolean startNextChunk() {
    if (givenUp || !holdsLiveData(pass.segment, pass.sequence) || !hasNextEntry()) {
      done();
      return false;
    }
    if (mustWait()) {
      waits = true;
      return false;
    }
    CleanerPace pace = host.hasClients() ? CleanerPace.besideClients(lag) : CleanerPace.FULL;
    List<PlacedEntry> some = new ArrayList<>();
    while (hasNextEntry() && some.size() < pace.blocks()) {
      PlacedEntry placed = entries.get(next++);
      if (placed.entry().isBlock() && !pass.isExhaustive() && pass.isKnownDead(placed)) {
        pass.tookShortcut = true;
      } else if (placed.entry().isBlock() || placed.entry().kind() == EntryKind.NODE) {
        some.add(placed);
      }
    }
    new VictimChunk(context, pass, some, chunks::chunkDone).lookUp(pace.lookups());
    return true;
  }
}
