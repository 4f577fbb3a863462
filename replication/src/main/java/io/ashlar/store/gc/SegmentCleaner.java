package io.ashlar.store.gc;

import static io.ashlar.store.format.Format.PAGE_BYTES;

import io.ashlar.block.PayloadPool;
import io.ashlar.env.Disk;
import io.ashlar.env.Timers;
import io.ashlar.model.Blocks;
import io.ashlar.model.internal.Internal;
import io.ashlar.store.ReadAgain;
import io.ashlar.store.format.EntryKind;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.internal.WriteCause;
import io.ashlar.store.log.Append;
import io.ashlar.store.log.LogSequence;
import io.ashlar.store.log.LogStream;
import io.ashlar.store.map.Hold;
import io.ashlar.store.map.MapCache;
import io.ashlar.store.map.NodeWord;
import io.ashlar.store.map.Steps;
import io.ashlar.store.map.VolumeMap;
import io.ashlar.store.read.BlockReader;
import io.ashlar.store.read.SummaryReader;
import io.ashlar.store.replica.OpenReplica;
import io.ashlar.store.segment.PlacedEntry;
import io.ashlar.store.segment.Segments;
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
 */
public final class SegmentCleaner {
  /** Callbacks into the engine. */
  public interface Host {
    /** The replica with this number, or null if it was deleted. */
    OpenReplica replica(int number);

    /** Cleaning of a segment has finished. */
    void collected(int blocks);

    /** Runs a lookup that reads the disk, in its turn. It runs its argument when it has ended. */
    @Internal
    default void admitLookup(Consumer<Runnable> lookup) {
      lookup.accept(() -> {});
    }
  }

  /** Entries ordered together: a segment of uncompressed blocks, or part of a denser one. */
  private static final int ORDERED_AT_ONCE = 16_384;

  /** Blocks read and moved in one piece. */
  private static final int BLOCKS_AT_ONCE = 240;

  /** Limits concurrent lookups in snapshot maps, which compete with foreground reads. */
  private static final int SEARCHES_AT_ONCE = 32;

  private final Disk disk;
  private final PayloadPool pool;
  private final Timers timers;
  private final Segments segments;
  private final SummaryReader summaries;
  private final LogSequence sequence;
  private final MapCache cache;
  private final LogStream stream;
  private final Host host;
  private final Chunks chunks = new Chunks();

  private int victim = -1;

  /** The victim's sequence. The segment may be freed and reused during the lookups. */
  private long victimSequence;

  /** The entries after {@link #entries}, in log order. */
  private Iterator<PlacedEntry> unordered = Collections.emptyIterator();

  private List<PlacedEntry> entries = List.of();

  /** If false, the victim may hold live blocks that are not in {@link #entries}. */
  private boolean allListed;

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
      Host host) {
    this.disk = disk;
    this.pool = pool;
    this.timers = timers;
    this.segments = segments;
    this.summaries = summaries;
    this.sequence = sequence;
    this.cache = cache;
    this.stream = stream;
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
    return clean(segments.selectVictim(sequence.lsn(), urgent));
  }

  /** Starts on a nearly dead segment, if there is one and no victim is in progress. */
  void startNearlyDead() {
    if (!stopped && victim < 0) {
      clean(segments.selectNearlyDead());
    }
  }

  private boolean clean(int segment) {
    victim = segment;
    if (victim < 0) {
      return false;
    }
    victimSequence = segments.sequence(victim);
    segments.excludeFromGc(victim);
    summaries.read(victim, this::summaryRead);
    return true;
  }

  private void summaryRead(List<PlacedEntry> found, boolean exact) {
    unordered = found.iterator();
    allListed = exact;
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
    victim = -1;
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

  /** False if nothing is left. */
  private boolean startNextChunk() {
    List<PlacedEntry> some = new ArrayList<>();
    while (hasNextEntry() && some.size() < BLOCKS_AT_ONCE) {
      PlacedEntry placed = entries.get(next++);
      if (placed.entry().kind() == EntryKind.NODE || mayBeLiveBlock(placed)) {
        some.add(placed);
      }
    }
    if (some.isEmpty()) {
      if (allListed && segments.sequence(victim) == victimSequence) {
        segments.markCleaned(victim, sequence.lsn());
      }
      done();
      return false;
    }
    new Chunk(some).load();
    return true;
  }

  private boolean mayBeLiveBlock(PlacedEntry placed) {
    LogEntry entry = placed.entry();
    return entry.isBlock() && !(entry.fillsPage() && segments.isKnownDead(victim, placed.page()));
  }

  private long place(PlacedEntry placed) {
    return placed.place(segments, victim);
  }

  /**
   * A live block.
   *
   * @param snapshot whose map holds it; 0 for the volume's
   */
  private record LiveBlock(PlacedEntry placed, int snapshot) {
    LogEntry entry() {
      return placed.entry();
    }
  }

  /** A slice of the victim's entries that is looked up, read and rewritten together. */
  private final class Chunk {
    private final List<PlacedEntry> all;
    private final List<Hold> holds = new ArrayList<>();
    private final List<LiveBlock> blocks = new ArrayList<>();
    private int outstanding = 1;
    private BlockReader reads;
    private int timesRead;

    Chunk(List<PlacedEntry> all) {
      this.all = all;
    }

    void load() {
      for (PlacedEntry placed : all) {
        OpenReplica replica = host.replica(placed.entry().replica());
        VolumeMap map = replica == null ? null : replica.content().map(placed.entry().snapshot());
        if (map != null) {
          outstanding++;
          hold(map, placed);
        }
      }
      loaded(null);
    }

    private void hold(VolumeMap map, PlacedEntry placed) {
      LogEntry entry = placed.entry();
      if (entry.kind() != EntryKind.NODE) {
        holdLeaf(map, entry.block());
      } else if (entry.flag()) {
        cache.holdMid(map, entry.block(), this::loaded);
      } else {
        cache.holdMid(
            map, VolumeMap.midOf(entry.block()), hold -> holdLeafIfLive(map, placed, hold));
      }
    }

    /** Most stored leaves are outdated, which their interior page shows without reading them. */
    private void holdLeafIfLive(VolumeMap map, PlacedEntry placed, Hold interior) {
      long word = interior == null ? NodeWord.NONE : map.leafWord(placed.entry().block());
      if (NodeWord.isNode(word) && NodeWord.pageNumber(word) == indexPageOf(placed)) {
        outstanding++;
        holdLeaf(map, placed.entry().block() << Blocks.EXTENT_SHIFT);
      }
      loaded(interior);
    }

    private void holdLeaf(VolumeMap map, long block) {
      if (map.isHere(block, block + 1)) {
        cache.holdAtOnce(map, block, block + 1, MapCache.Need.READ, this::loaded);
        return;
      }
      host.admitLookup(
          endTurn ->
              cache.holdAtOnce(
                  map,
                  block,
                  block + 1,
                  MapCache.Need.READ,
                  hold -> {
                    endTurn.run();
                    loaded(hold);
                  }));
    }

    private long indexPageOf(PlacedEntry placed) {
      return segments.pageNumber(victim, placed.page()) + placed.entry().count() / PAGE_BYTES;
    }

    private void loaded(Hold hold) {
      if (hold != null) {
        holds.add(hold);
      }
      if (--outstanding == 0 && !stopped) {
        findLive();
      }
    }

    /** Finds the live entries. Blocks that may have passed to a snapshot need a further search. */
    private void findLive() {
      List<PlacedEntry> elsewhere = new ArrayList<>();
      for (PlacedEntry placed : all) {
        LogEntry entry = placed.entry();
        OpenReplica replica = host.replica(entry.replica());
        if (replica == null) {
          continue;
        }
        VolumeMap map = replica.content().map(entry.snapshot());
        if (entry.kind() == EntryKind.NODE) {
          rewrite(placed, map);
        } else if (map != null && map.place(entry.block()) == place(placed)) {
          blocks.add(new LiveBlock(placed, map.snapshot()));
        } else if (!replica.content().snapshots().candidateMaps(entry).isEmpty()) {
          elsewhere.add(placed);
        }
      }
      Iterator<PlacedEntry> left = elsewhere.iterator();
      outstanding = SEARCHES_AT_ONCE;
      for (int i = 0; i < SEARCHES_AT_ONCE; i++) {
        new Search(left).start();
      }
    }

    private void rewrite(PlacedEntry placed, VolumeMap map) {
      LogEntry entry = placed.entry();
      if (map != null) {
        map.rewriteIfAt(
            entry.flag(), entry.block(), indexPageOf(placed), (int) entry.count() % PAGE_BYTES);
      }
    }

    /** One of several workers that look up blocks from a shared queue in the snapshot maps. */
    private final class Search extends Steps {
      private final Iterator<PlacedEntry> left;
      private PlacedEntry placed;
      private Iterator<VolumeMap> maps = Collections.emptyIterator();

      Search(Iterator<PlacedEntry> left) {
        this.left = left;
      }

      @Override
      protected boolean step() {
        while (!maps.hasNext() && left.hasNext()) {
          placed = left.next();
          OpenReplica replica = host.replica(placed.entry().replica());
          if (replica != null) {
            maps = replica.content().snapshots().candidateMaps(placed.entry()).iterator();
          }
        }
        if (stopped || !maps.hasNext()) {
          searched();
          return false;
        }
        VolumeMap map = maps.next();
        long block = placed.entry().block();
        cache.holdAtOnce(map, block, block + 1, MapCache.Need.READ, hold -> checkMap(map, hold));
        return true;
      }

      private void checkMap(VolumeMap map, Hold hold) {
        if (hold == null) {
          return; // the disk has failed
        }
        if (map.place(placed.entry().block()) == place(placed)) {
          blocks.add(new LiveBlock(placed, map.snapshot()));
          holds.add(hold);
          maps = Collections.emptyIterator();
        } else {
          hold.release();
        }
        stepped();
      }
    }

    private void searched() {
      if (--outstanding > 0 || stopped) {
        return;
      }
      if (blocks.isEmpty()) {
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
        if (i == blocks.size() || replicaOf(i) != replicaOf(from)) {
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
      LogEntry[] moved = new LogEntry[end - from];
      int[] sources = new int[end - from];
      long[] places = new long[end - from];
      for (int i = from; i < end; i++) {
        moved[i - from] = movedEntry(i);
        sources[i - from] = reads.at(i);
        places[i - from] = place(blocks.get(i).placed);
      }
      outstanding++;
      stream.submit(
          new Append(replica, moved, sources, places, reads.bytes().retain(), 0, this::moved)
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
