package io.ashlar.store.gc;

import static io.ashlar.store.format.Format.PAGE_BYTES;

import io.ashlar.block.PayloadPool;
import io.ashlar.env.Disk;
import io.ashlar.env.Timers;
import io.ashlar.model.Blocks;
import io.ashlar.store.ReadAgain;
import io.ashlar.store.WriteCause;
import io.ashlar.store.format.EntryKind;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.log.Append;
import io.ashlar.store.log.LogSequence;
import io.ashlar.store.log.LogStream;
import io.ashlar.store.map.Hold;
import io.ashlar.store.map.MapCache;
import io.ashlar.store.map.NodeWord;
import io.ashlar.store.map.Place;
import io.ashlar.store.map.Steps;
import io.ashlar.store.map.VolumeMap;
import io.ashlar.store.read.BlockReader;
import io.ashlar.store.read.SummaryReader;
import io.ashlar.store.replica.OpenReplica;
import io.ashlar.store.replica.ReplicaContent;
import io.ashlar.store.segment.PlacedEntry;
import io.ashlar.store.segment.Segments;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;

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

  private final Disk disk;
  private final PayloadPool pool;
  private final Timers timers;
  private final Segments segments;
  private final SummaryReader summaries;
  private final LogSequence sequence;
  private final MapCache cache;
  private final LogStream stream;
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

  private int victim = -1;

  /** The victim's sequence. The segment may be freed and reused during the lookups. */
  private long victimSequence;

  /** The entries after {@link #entries}, in log order. */
  private Iterator<PlacedEntry> unordered = Collections.emptyIterator();

  private List<PlacedEntry> entries = List.of();

  /** If false, the victim may hold live blocks that are not in {@link #entries}. */
  private boolean allListed;

  private boolean secondPass;
  private boolean tookShortcut;
  private boolean urgentVictim;

  /** Whether the victim's blocks may move without a lookup, and whether any has. */
  private boolean mayBuffer;

  private boolean buffered;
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
    this.disk = disk;
    this.pool = pool;
    this.timers = timers;
    this.segments = segments;
    this.summaries = summaries;
    this.sequence = sequence;
    this.cache = cache;
    this.stream = stream;
    this.sweeper = sweeper;
    this.host = host;
  }

  public void stop() {
    stopped = true;
    summaries.stop();
  }

  boolean busy() {
    return victim >= 0;
  }

  /**
   * Starts on a victim unless one is in progress.
   *
   * @param urgent choose greedily instead of by cost-benefit
   * @return false if no segment is worth cleaning
   */
  boolean start(boolean urgent) {
    if (stopped || victim >= 0) {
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
    givenUp = victim >= 0;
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
    if (!stopped && victim < 0 && !indexOnly) {
      clean(segments.selectNearlyDead(), false);
    }
  }

  /** Whether a checkpoint must precede the next victim, while the dirty pages still fit. */
  boolean needsCheckpoint() {
    return victim < 0 && cache.isTooDirty() && !host.mayClearDirtyPages();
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
    return mayBuffer && cache.bufferBudget().isOpen() && cache.bufferBudget().isNearlyFull();
  }

  /** After the loss of an index page, whatever remains in a cleaned segment is released. */
  private boolean isExhaustive() {
    return secondPass || segments.indexPagesLost();
  }

  private boolean clean(int segment, boolean again) {
    victim = segment;
    if (victim < 0) {
      return false;
    }
    victimSequence = segments.sequence(victim);
    secondPass = again;
    tookShortcut = false;
    buffered = false;
    segments.excludeFromGc(victim);
    summaries.read(victim, this::summaryRead);
    return true;
  }

  private void summaryRead(List<PlacedEntry> found, boolean exact) {
    unordered = found.iterator();
    allListed = exact;
    mayBuffer =
        exact
            && !urgentVictim
            && !isExhaustive()
            && cache.bufferBudget().isOpen()
            && marksAddUp(found);
    givenUp |= indexOnly && found.stream().anyMatch(it -> it.entry().isBlock());
    next = 0;
    chunks.start();
  }

  /** Otherwise, as after a crash, many of the unmarked blocks are dead. */
  private boolean marksAddUp(List<PlacedEntry> found) {
    long units = 0;
    for (PlacedEntry placed : found) {
      LogEntry entry = placed.entry();
      if (entry.isBlock() && !isKnownDead(placed)) {
        units += Place.liveUnits(entry.isPacked() ? entry.storedBytes() : PAGE_BYTES);
      }
    }
    return units == segments.liveUnits(victim);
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
    if (holdsLiveData(victim, victimSequence)) {
      if (givenUp) {
        postponed.add(new Use(victim, victimSequence));
      } else if (buffered) {
        awaiting.add(new Awaiting(new Use(victim, victimSequence), sweeper.afterOneLap()));
      } else if (tookShortcut) {
        unfinished.add(new Use(victim, victimSequence));
      } else if (allListed) {
        segments.markCleaned(victim, sequence.lsn());
      }
    }
    victim = -1;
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

    void chunkDone() {
      stepped();
    }
  }

  /** False if nothing is left, or the cleaner must wait. */
  private boolean startNextChunk() {
    if (givenUp || !holdsLiveData(victim, victimSequence) || !hasNextEntry()) {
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
      if (placed.entry().isBlock() && !isExhaustive() && isKnownDead(placed)) {
        tookShortcut = true;
      } else if (placed.entry().isBlock() || placed.entry().kind() == EntryKind.NODE) {
        some.add(placed);
      }
    }
    new Chunk(some).lookUp(pace.lookups());
    return true;
  }

  private boolean isKnownDead(PlacedEntry placed) {
    if (!placed.entry().isPacked()) {
      return segments.isKnownDead(victim, placed.page());
    }
    int units = Place.liveUnits(placed.entry().storedBytes());
    return segments.isKnownDead(victim, placed.page(), placed.offsetBytes(), units);
  }

  private long place(PlacedEntry placed) {
    return placed.place(segments, victim);
  }

  /**
   * A live block.
   *
   * @param snapshot whose map holds it; 0 for the volume's
   * @param unchecked whether it was not looked up, and may be in any map or in none
   */
  private record LiveBlock(PlacedEntry placed, int snapshot, boolean unchecked) {
    LogEntry entry() {
      return placed.entry();
    }
  }

  private record LiveLeaf(PlacedEntry placed, VolumeMap map) {}

  /** A slice of the victim's entries that is looked up, read and rewritten together. */
  private final class Chunk {
    private final List<PlacedEntry> all;

    /** By position in {@link #all}, since lookups end in any order; null for the others. */
    private final LiveBlock[] found;

    /** A victim has either blocks or index pages. */
    private final List<LiveLeaf> leaves = new ArrayList<>();

    private final List<Hold> holds = new ArrayList<>();
    private List<LiveBlock> blocks = List.of();
    private int lookedUp;
    private int outstanding;
    private BlockReader reads;
    private int timesRead;

    Chunk(List<PlacedEntry> all) {
      this.all = all;
      this.found = new LiveBlock[all.size()];
    }

    void lookUp(int workers) {
      outstanding = workers;
      for (int i = 0; i < workers; i++) {
        new Lookups().start();
      }
    }

    /** One of several workers that find the live entries. Each step loads at most one leaf. */
    private final class Lookups extends Steps {
      private int index;
      private PlacedEntry placed;
      private ReplicaContent content;

      /** Null until the block was missing from a map. */
      private SnapshotSearch search;

      @Override
      protected boolean step() {
        VolumeMap candidate = search == null || stopped ? null : search.next();
        if (candidate != null) {
          findBlock(candidate);
        } else if (stopped || lookedUp == all.size()) {
          workerEnded();
          return false;
        } else {
          takeEntry();
        }
        return true;
      }

      private void takeEntry() {
        index = lookedUp++;
        placed = all.get(index);
        search = null;
        OpenReplica replica = host.replica(placed.entry().replica());
        content = replica == null ? null : replica.content();
        VolumeMap map = content == null ? null : content.map(placed.entry().snapshot());
        if (map == null) {
          if (content != null && placed.entry().isBlock()) {
            beginSearch(); // its snapshot was merged or has expired
          }
          stepped();
        } else if (movesUnchecked(placed.entry())) {
          buffered = true;
          if (!map.buffer().supersedes(placed.entry(), place(placed))) {
            found[index] = new LiveBlock(placed, 0, true);
          }
          stepped();
        } else if (placed.entry().isBlock()) {
          findBlock(map);
        } else {
          findIndexPage(map);
        }
      }

      private boolean movesUnchecked(LogEntry entry) {
        return mayBuffer
            && entry.kind() == EntryKind.DATA
            && entry.snapshot() == 0
            && cache.bufferBudget().hasRoom();
      }

      private void beginSearch() {
        search = new SnapshotSearch(content.snapshots(), placed.entry(), isExhaustive());
        tookShortcut |= !isExhaustive();
      }

      private void findBlock(VolumeMap map) {
        holdLeaf(map, placed.entry().block(), hold -> checkBlock(map, hold));
      }

      private void checkBlock(VolumeMap map, Hold hold) {
        map.mergeMoveOf(placed.entry().block()); // it may be what keeps the victim live
        if (map.place(placed.entry().block()) == place(placed)) {
          found[index] = new LiveBlock(placed, map.snapshot(), false);
          holds.add(hold);
          search = null;
        } else {
          if (search == null) {
            beginSearch();
          }
          search.notIn(map);
          hold.release();
        }
        stepped();
      }

      private void findIndexPage(VolumeMap map) {
        LogEntry entry = placed.entry();
        long mid = entry.flag() ? entry.block() : VolumeMap.midOf(entry.block());
        cache.holdMid(map, mid, unlessFailed(interior -> checkIndexPage(map, interior)));
      }

      /** Most stored leaves are outdated, which their interior page shows without reading them. */
      private void checkIndexPage(VolumeMap map, Hold interior) {
        LogEntry entry = placed.entry();
        long word = entry.flag() ? NodeWord.NONE : map.leafWord(entry.block());
        if (NodeWord.isNode(word) && NodeWord.pageNumber(word) == indexPageOf(placed)) {
          leaves.add(new LiveLeaf(placed, map));
          holds.add(interior);
        } else {
          rewrite(placed, map);
          interior.release();
        }
        stepped();
      }
    }

    private long indexPageOf(PlacedEntry placed) {
      return segments.pageNumber(victim, placed.page()) + placed.entry().count() / PAGE_BYTES;
    }

    private void rewrite(PlacedEntry placed, VolumeMap map) {
      LogEntry entry = placed.entry();
      map.rewriteIfAt(
          entry.flag(), entry.block(), indexPageOf(placed), (int) entry.count() % PAGE_BYTES);
    }

    /** They are neighbours in the victim, so a few reads load them all. */
    private void rewriteLeaves(Runnable endTurn) {
      cache.prefetch(
          leaves.stream().map(LiveLeaf::map).toList(),
          leaves.stream().mapToLong(leaf -> leaf.placed.entry().block()).toArray());
      outstanding = leaves.size();
      for (LiveLeaf leaf : leaves) {
        long block = leaf.placed.entry().block() << Blocks.EXTENT_SHIFT;
        Consumer<Hold> loaded =
            hold -> {
              rewrite(leaf.placed, leaf.map);
              hold.release();
              if (--outstanding == 0) {
                endTurn.run();
                finished();
              }
            };
        cache.holdAtOnce(leaf.map, block, block + 1, MapCache.Need.READ, unlessFailed(loaded));
      }
    }

    private void holdLeaf(VolumeMap map, long block, Consumer<Hold> then) {
      MapCache.HoldCallback held = unlessFailed(then);
      if (map.isHere(block, block + 1)) {
        cache.holdAtOnce(map, block, block + 1, MapCache.Need.MERGE, held);
        return;
      }
      host.admitLookup(endTurn ->
          cache.holdAtOnce(
              map,
              block,
              block + 1,
              MapCache.Need.MERGE,
              hold -> {
                endTurn.run();
                held.done(hold);
              }));
    }

    private MapCache.HoldCallback unlessFailed(Consumer<Hold> then) {
      return hold -> {
        if (hold != null && !stopped) {
          then.accept(hold);
        }
      };
    }

    private void workerEnded() {
      if (--outstanding > 0 || stopped) {
        return;
      }
      blocks = Arrays.stream(found).filter(Objects::nonNull).toList();
      if (!leaves.isEmpty()) {
        host.admitLookup(this::rewriteLeaves);
      } else if (blocks.isEmpty()) {
        finished();
      } else {
        read();
      }
    }

    private void finished() {
      holds.forEach(Hold::release);
      chunks.chunkDone();
    }

    private void read() {
      timesRead++;
      long[] places = new long[blocks.size()];
      int[] storedBytes = new int[blocks.size()];
      for (int i = 0; i < places.length; i++) {
        places[i] = place(blocks.get(i).placed);
        storedBytes[i] = blocks.get(i).entry().storedBytes();
      }
      reads = BlockReader.acrossGaps(disk, pool, segments, places, storedBytes, this::readDone);
      reads.start();
    }

    private void readDone() {
      if (!stopped && !reads.allReadable() && timesRead < ReadAgain.READS_MAX) {
        timers.after(ReadAgain.PAUSE_NANOS, this::retryRead);
      } else if (!stopped) {
        append();
      }
      reads.bytes().release();
    }

    private void retryRead() {
      if (!stopped) {
        read();
      }
    }

    private void append() {
      outstanding = 1;
      int from = 0;
      for (int i = 1; i <= blocks.size(); i++) {
        if (i == blocks.size()
            || replicaOf(i) != replicaOf(from)
            || blocks.get(i).unchecked != blocks.get(from).unchecked) {
          append(from, i);
          from = i;
        }
      }
      moved(false);
    }

    private int replicaOf(int index) {
      return blocks.get(index).entry().replica();
    }

    private void append(int from, int end) {
      OpenReplica replica = host.replica(replicaOf(from));
      if (replica == null) {
        return;
      }
      // A corrupt block needs its map, so an unchecked one is left to the exhaustive pass.
      boolean unchecked = blocks.get(from).unchecked;
      int[] indexes =
          IntStream.range(from, end)
              .filter(i -> !unchecked || reads.intact(i, blocks.get(i).entry().crc()))
              .toArray();
      if (indexes.length == 0) {
        return;
      }
      LogEntry[] moved = Arrays.stream(indexes).mapToObj(this::movedEntry).toArray(LogEntry[]::new);
      int[] sources = Arrays.stream(indexes).map(reads::at).toArray();
      long[] places = Arrays.stream(indexes).mapToLong(i -> place(blocks.get(i).placed)).toArray();
      outstanding++;
      stream.submit(
          new Append(replica, moved, sources, places, reads.bytes().retain(), 0, this::moved)
              .unchecked(unchecked)
              .causedBy(WriteCause.GC));
    }

    /** A corrupt block moves as BAD, which keeps its version for read repair. */
    private LogEntry movedEntry(int index) {
      LiveBlock living = blocks.get(index);
      LogEntry entry = living.entry();
      boolean intact = entry.kind() == EntryKind.DATA && reads.intact(index, entry.crc());
      return intact
          ? entry.moved(living.snapshot)
          : entry.movedBad(living.snapshot, place(living.placed));
    }

    private void moved(boolean failure) {
      if (--outstanding == 0 && !failure && !stopped) {
        movedBlocks += blocks.size();
        finished();
      }
    }
  }
}
