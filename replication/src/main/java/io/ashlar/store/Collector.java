package io.ashlar.store;

import static io.ashlar.store.Format.PAGE_BYTES;

import io.ashlar.block.PayloadPool;
import io.ashlar.env.Disk;
import io.ashlar.env.Timers;
import io.ashlar.model.Blocks;
import io.ashlar.store.map.Hold;
import io.ashlar.store.map.MapCache;
import io.ashlar.store.map.Steps;
import io.ashlar.store.map.VolumeMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;

/**
 * Empties segments: takes the one that is best to take, writes the blocks that live in it again at
 * the end of the stream for what was collected, and has the nodes that live in it written anew. An
 * empty segment becomes free with the next checkpoint ({@link Segments}). One segment at a time.
 *
 * <p>Nothing else has to be kept: what control entries said up to the last checkpoint is in that,
 * and a closed segment is not freed by a checkpoint that began before it was closed.
 */
final class Collector {
  /** What the collector needs from the engine. */
  interface Host {
    /** The replica of this number, or null if it is gone. */
    LogReplica replica(int number);

    /** A segment was emptied as far as that is possible. */
    void collected(int blocks);
  }

  /** Blocks read and moved in one piece. */
  private static final int BLOCKS_AT_ONCE = 240;

  /** Blocks looked for in the maps of snapshots at the same time: users read from the disk too. */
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

  /** Its sequence: it may die, become free and be filled anew while its blocks are looked for. */
  private long filling;

  private List<PlacedEntry> entries = List.of();

  /** If false, the victim may hold live blocks that are not in {@link #entries}. */
  private boolean allListed;

  private int next;
  private int movedBlocks;
  private boolean stopped;

  Collector(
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

  void stop() {
    stopped = true;
    summaries.stop();
  }

  boolean busy() {
    return victim >= 0;
  }

  /**
   * Begins with another segment, if it does not work on one.
   *
   * @param urgent free segments are needed now, not in the cheapest way
   * @return false if no segment is worth it
   */
  boolean start(boolean urgent) {
    if (stopped || victim >= 0) {
      return true;
    }
    victim = segments.victim(sequence.lsn(), urgent);
    if (victim < 0) {
      return false;
    }
    filling = segments.sequence(victim);
    segments.leave(victim);
    summaries.read(victim, this::summaryRead);
    return true;
  }

  private void summaryRead(List<PlacedEntry> found, boolean exact) {
    entries = found;
    allListed = exact;
    next = 0;
    chunks.start();
  }

  private void done() {
    victim = -1;
    entries = List.of();
    host.collected(movedBlocks);
    movedBlocks = 0;
  }

  /** One chunk after the other. Those in which nothing lives are over at once, and may be many. */
  private final class Chunks extends Steps {
    @Override
    protected boolean step() {
      return takeSome();
    }

    void over() {
      stepped();
    }
  }

  /** False if nothing is left. */
  private boolean takeSome() {
    List<PlacedEntry> some = new ArrayList<>();
    while (next < entries.size() && some.size() < BLOCKS_AT_ONCE) {
      PlacedEntry placed = entries.get(next++);
      if (placed.entry().ofBlock() || placed.entry().kind() == EntryKind.NODE) {
        some.add(placed);
      }
    }
    if (some.isEmpty()) {
      if (allListed && segments.sequence(victim) == filling) {
        segments.emptied(victim, sequence.lsn());
      }
      done();
      return false;
    }
    new Chunk(some).load();
    return true;
  }

  private long place(PlacedEntry placed) {
    return placed.place(segments, victim);
  }

  /**
   * A block that lives.
   *
   * @param snapshot in whose map it is; 0: in the volume's
   */
  private record Living(PlacedEntry placed, int snapshot) {
    LogEntry entry() {
      return placed.entry();
    }
  }

  /** Some entries of the victim: looked up, read, written again. */
  private final class Chunk {
    private final List<PlacedEntry> all;
    private final List<Hold> holds = new ArrayList<>();
    private final List<Living> blocks = new ArrayList<>();
    private int outstanding = 1;
    private BlockReads reads;
    private int timesRead;

    Chunk(List<PlacedEntry> all) {
      this.all = all;
    }

    void load() {
      for (PlacedEntry placed : all) {
        LogReplica replica = host.replica(placed.entry().replica());
        VolumeMap map = replica == null ? null : replica.content().map(placed.entry().snapshot());
        if (map != null) {
          outstanding++;
          hold(map, placed.entry());
        }
      }
      loaded(null);
    }

    private void hold(VolumeMap map, LogEntry entry) {
      if (entry.kind() == EntryKind.NODE && entry.flag()) {
        cache.holdMid(map, entry.block(), this::loaded);
      } else if (entry.kind() == EntryKind.NODE) {
        long first = entry.block() << Blocks.EXTENT_SHIFT;
        cache.holdAtOnce(map, first, first + 1, MapCache.Need.READ, this::loaded);
      } else {
        long block = entry.block();
        cache.holdAtOnce(map, block, block + 1, MapCache.Need.READ, this::loaded);
      }
    }

    private void loaded(Hold hold) {
      if (hold != null) {
        holds.add(hold);
      }
      if (--outstanding == 0 && !stopped) {
        sort();
      }
    }

    /** Now it can be seen what lives, but for blocks that only snapshots have by now. */
    private void sort() {
      List<PlacedEntry> elsewhere = new ArrayList<>();
      for (PlacedEntry placed : all) {
        LogEntry entry = placed.entry();
        LogReplica replica = host.replica(entry.replica());
        if (replica == null) {
          continue;
        }
        VolumeMap map = replica.content().map(entry.snapshot());
        if (entry.kind() == EntryKind.NODE) {
          rewrite(placed, map);
        } else if (map != null && map.place(entry.block()) == place(placed)) {
          blocks.add(new Living(placed, map.snapshot()));
        } else if (!replica.content().snapshots().mayHave(entry).isEmpty()) {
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
      int offset = (int) entry.count();
      if (map != null) {
        map.rewriteIfAt(
            entry.flag(),
            entry.block(),
            segments.place(victim, placed.page()) + offset / PAGE_BYTES,
            offset % PAGE_BYTES);
      }
    }

    /**
     * Looks for blocks in the maps of snapshots, one after the other; others take from the same
     * ones that are left.
     */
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
          LogReplica replica = host.replica(placed.entry().replica());
          if (replica != null) {
            maps = replica.content().snapshots().mayHave(placed.entry()).iterator();
          }
        }
        if (stopped || !maps.hasNext()) {
          searched();
          return false;
        }
        VolumeMap map = maps.next();
        long block = placed.entry().block();
        cache.holdAtOnce(map, block, block + 1, MapCache.Need.READ, hold -> look(map, hold));
        return true;
      }

      private void look(VolumeMap map, Hold hold) {
        if (hold == null) {
          return; // the disk has failed
        }
        if (map.place(placed.entry().block()) == place(placed)) {
          blocks.add(new Living(placed, map.snapshot()));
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
      chunks.over();
    }

    private void read() {
      timesRead++;
      long[] places = new long[blocks.size()];
      int[] storedBytes = new int[blocks.size()];
      for (int i = 0; i < places.length; i++) {
        places[i] = place(blocks.get(i).placed);
        storedBytes[i] = blocks.get(i).entry().storedBytes();
      }
      reads = new BlockReads(disk, pool, segments, places, storedBytes, this::wasRead);
      reads.start();
    }

    private void wasRead() {
      if (!stopped && !reads.allReadable() && timesRead < ReadAgain.READS_MAX) {
        timers.after(ReadAgain.PAUSE_NANOS, this::readAgain);
      } else if (!stopped) {
        append();
      }
      reads.bytes().release();
    }

    private void readAgain() {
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
      LogReplica replica = host.replica(replicaOf(from));
      if (replica == null) {
        return;
      }
      LogEntry[] moved = new LogEntry[end - from];
      int[] sources = new int[end - from];
      long[] places = new long[end - from];
      for (int i = from; i < end; i++) {
        moved[i - from] = checked(i);
        sources[i - from] = reads.at(i);
        places[i - from] = place(blocks.get(i).placed);
      }
      outstanding++;
      stream.submit(
          new Append(replica, moved, sources, places, reads.bytes().retain(), 0, this::moved));
    }

    /** A damaged block is moved as such: its version stays known, and a repair can find it. */
    private LogEntry checked(int index) {
      Living living = blocks.get(index);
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
