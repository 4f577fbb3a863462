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
import io.ashlar.store.log.LogStream;
import io.ashlar.store.map.Hold;
import io.ashlar.store.map.MapCache;
import io.ashlar.store.map.NodeWord;
import io.ashlar.store.map.Steps;
import io.ashlar.store.map.VolumeMap;
import io.ashlar.store.read.BlockReader;
import io.ashlar.store.replica.OpenReplica;
import io.ashlar.store.replica.ReplicaContent;
import io.ashlar.store.segment.PlacedEntry;
import io.ashlar.store.segment.Segments;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * A slice of a victim's entries that is looked up, read and rewritten together. Loop thread only.
 */
final class VictimChunk {
  /** What all chunks of a {@link SegmentCleaner} use. */
  record Context(
      Disk disk,
      PayloadPool pool,
      Timers timers,
      Segments segments,
      MapCache cache,
      LogStream stream,
      SegmentCleaner.Host host,
      BooleanSupplier stopped) {}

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

  private final Context context;
  private final MapCache cache;
  private final VictimPass pass;
  private final IntConsumer done;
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

  /**
   * @param done receives the number of blocks that moved; not called after a failure or a stop
   */
  VictimChunk(Context context, VictimPass pass, List<PlacedEntry> all, IntConsumer done) {
    this.context = context;
    this.cache = context.cache;
    this.pass = pass;
    this.done = done;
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
      VolumeMap candidate = search == null || stopped() ? null : search.next();
      if (candidate != null) {
        findBlock(candidate);
      } else if (stopped() || lookedUp == all.size()) {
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
      OpenReplica replica = context.host.replica(placed.entry().replica());
      content = replica == null ? null : replica.content();
      VolumeMap map = content == null ? null : content.map(placed.entry().snapshot());
      if (map == null) {
        if (content != null && placed.entry().isBlock()) {
          beginSearch(); // its snapshot was merged or has expired
        }
        stepped();
      } else if (movesUnchecked(placed.entry())) {
        pass.buffered = true;
        if (!map.buffer().supersedes(placed.entry(), pass.place(placed))) {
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
      return pass.mayBuffer
          && entry.kind() == EntryKind.DATA
          && entry.snapshot() == 0
          && cache.bufferBudget().hasRoom();
    }

    private void beginSearch() {
      search = new SnapshotSearch(content.snapshots(), placed.entry(), pass.isExhaustive());
      pass.tookShortcut |= !pass.isExhaustive();
    }

    private void findBlock(VolumeMap map) {
      holdLeaf(map, placed.entry().block(), hold -> checkBlock(map, hold));
    }

    private void checkBlock(VolumeMap map, Hold hold) {
      map.mergeMoveOf(placed.entry().block()); // it may be what keeps the victim live
      if (map.place(placed.entry().block()) == pass.place(placed)) {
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
    return context.segments.pageNumber(pass.segment, placed.page())
        + placed.entry().count() / PAGE_BYTES;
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
    context.host.admitLookup(endTurn ->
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
      if (hold != null && !stopped()) {
        then.accept(hold);
      }
    };
  }

  private void workerEnded() {
    if (--outstanding > 0 || stopped()) {
      return;
    }
    blocks = Arrays.stream(found).filter(Objects::nonNull).toList();
    if (!leaves.isEmpty()) {
      context.host.admitLookup(this::rewriteLeaves);
    } else if (blocks.isEmpty()) {
      finished();
    } else {
      read();
    }
  }

  private void finished() {
    holds.forEach(Hold::release);
    done.accept(blocks.size());
  }

  private void read() {
    timesRead++;
    long[] places = new long[blocks.size()];
    int[] storedBytes = new int[blocks.size()];
    for (int i = 0; i < places.length; i++) {
      places[i] = pass.place(blocks.get(i).placed);
      storedBytes[i] = blocks.get(i).entry().storedBytes();
    }
    reads =
        BlockReader.acrossGaps(
            context.disk, context.pool, context.segments, places, storedBytes, this::readDone);
    reads.start();
  }

  private void readDone() {
    if (!stopped() && !reads.allReadable() && timesRead < ReadAgain.READS_MAX) {
      context.timers.after(ReadAgain.PAUSE_NANOS, this::retryRead);
    } else if (!stopped()) {
      append();
    }
    reads.bytes().release();
  }

  private void retryRead() {
    if (!stopped()) {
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
    OpenReplica replica = context.host.replica(replicaOf(from));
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
    long[] places =
        Arrays.stream(indexes).mapToLong(i -> pass.place(blocks.get(i).placed)).toArray();
    outstanding++;
    context.stream.submit(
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
        : entry.movedBad(living.snapshot, pass.place(living.placed));
  }

  private void moved(boolean failure) {
    if (--outstanding == 0 && !failure && !stopped()) {

      finished();
    }
  }

  private boolean stopped() {
    return context.stopped.getAsBoolean();
  }
}
