package io.ashlar.store.gc;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.block.PayloadPool;
import io.ashlar.env.Disk;
import io.ashlar.env.Timers;
import io.ashlar.model.Address;
import io.ashlar.model.Blocks;
import io.ashlar.store.WriteCause;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.log.Append;
import io.ashlar.store.log.LogStream;
import io.ashlar.store.map.Hold;
import io.ashlar.store.map.MapCache;
import io.ashlar.store.map.Place;
import io.ashlar.store.map.VolumeMap;
import io.ashlar.store.read.BlockReader;
import io.ashlar.store.replica.BlockLookup;
import io.ashlar.store.replica.OpenReplica;
import io.ashlar.store.segment.Segments;
import java.util.Collection;
import java.util.stream.IntStream;

/**
 * Rewrites scattered extents in address order once a large read has touched them, or while a disk
 * that is short of requests is idle. The moves are those of {@link SegmentCleaner}: each takes
 * effect only if the map still points at the old location. One extent at a time; loop thread only.
 */
public final class Defragmenter {
  /** Smaller reads are no scan. */
  private static final int SCAN_BLOCKS_MIN = 16;

  /** Blocks are scattered if their runs on the disk are shorter on average. */
  private static final int RUN_BLOCKS_MIN = 8;

  private static final long TICK_NANOS = 5_000_000;

  /** Beside client I/O, it pauses this many times as long as it has worked. */
  private static final int BUSY_PAUSE_FACTOR = 9;

  /** A disk is idle after this many seconds with only a few reads and writes in each. */
  private static final int IDLE_SECONDS = 60;

  private static final int IDLE_REQUESTS_MAX = 20;

  /** Keeps a trickle of writes from having the same extents rewritten all the time. */
  private static final int ROUND_SECONDS_MIN = 600;

  /** Callbacks into the engine. */
  public interface Host {
    /** The replica with this number, or null if it was deleted. */
    OpenReplica replica(int number);

    Collection<OpenReplica> replicas();

    /** Whether scattered data may cost this disk enough to rewrite it before anything scans it. */
    boolean isShortOfRequests();

    /** False while garbage collection needs the free segments. */
    boolean hasSpareSegments();

    void defragmented(int blocks);
  }

  private final Disk disk;
  private final PayloadPool pool;
  private final Timers timers;
  private final Segments segments;
  private final MapCache cache;
  private final LogStream stream;
  private final Host host;
  private final ScannedExtents scanned = new ScannedExtents();
  private final AgedExtents aged = new AgedExtents();
  private final WearBudget wear;
  private long seconds;
  private long idleFrom = IDLE_SECONDS;
  private long nextRoundAt;
  private int requestsThisSecond;
  private boolean busy;
  private boolean clientsActive;
  private boolean stopped;

  public Defragmenter(
      Disk disk,
      PayloadPool pool,
      Timers timers,
      Segments segments,
      MapCache cache,
      LogStream stream,
      Host host) {
    this.disk = disk;
    this.pool = pool;
    this.timers = timers;
    this.segments = segments;
    this.cache = cache;
    this.stream = stream;
    this.host = host;
    this.wear = new WearBudget(timers, segments, this::pump);
  }

  /** Notes a read. Only a volume's current data is rewritten, not that of a snapshot. */
  public void read(int replica, BlockLookup located) {
    clientsActive = true;
    long first = located.run().firstBlock();
    if (Address.snapshot(first) == 0 && isScattered(located.places())) {
      long last = Blocks.extentOf(first + located.run().count() - 1);
      for (long extent = Blocks.extentOf(first); extent <= last; extent++) {
        scanned.add(replica, extent);
      }
      pump();
    }
  }

  /**
   * @param copied whether the blocks come from another replica or disk
   */
  public void written(int replica, boolean copied) {
    clientsActive = true;
    requested();
    if (copied) {
      aged.copiedTo(replica);
    }
  }

  /** Notes a request of a client, a resync or a copy. */
  public void requested() {
    if (++requestsThisSecond > IDLE_REQUESTS_MAX) {
      idleFrom = seconds + 1 + IDLE_SECONDS;
    }
  }

  /** Call every second. */
  public void tick() {
    seconds++;
    requestsThisSecond = 0;
    if (usesIdleTime() && aged.isEmpty() && seconds >= nextRoundAt) {
      aged.beginRound(host.replicas());
      nextRoundAt = aged.isEmpty() ? seconds : seconds + ROUND_SECONDS_MIN;
    }
    pump();
  }

  private boolean usesIdleTime() {
    return seconds >= idleFrom && host.isShortOfRequests();
  }

  private boolean hasWork() {
    return (!scanned.isEmpty() || (!aged.isEmpty() && usesIdleTime())) && !wear.isExhausted();
  }

  private static boolean isScattered(long[] places) {
    if (places.length < SCAN_BLOCKS_MIN) {
      return false;
    }
    int runs = 1;
    for (int i = 1; i < places.length; i++) {
      long step = Place.pageNumber(places[i]) - Place.pageNumber(places[i - 1]);
      runs += step == 0 || step == 1 ? 0 : 1;
    }
    return runs * RUN_BLOCKS_MIN > places.length;
  }

  public void stop() {
    stopped = true;
  }

  /** Continues if it was waiting for space or for its budget. */
  public void pump() {
    if (!busy && hasWork()) {
      pause(0);
    }
  }

  private void pause(long nanos) {
    busy = true;
    timers.after(nanos, this::next);
  }

  private void next() {
    busy = false;
    if (!stopped && hasWork() && host.hasSpareSegments()) {
      ScannedExtents.Extent extent = scanned.isEmpty() ? aged.take() : scanned.take();
      if (extent != null) {
        busy = true;
        new Rewrite(extent).start();
      }
    }
  }

  /** The move of one extent. */
  private final class Rewrite {
    private final int number;
    private final long firstBlock;
    private Hold hold;
    private BlockLookup located;
    private BlockReader reads;

    /** How long it has taken. The store has no clock. */
    private int ticks;

    private boolean finished;

    Rewrite(ScannedExtents.Extent extent) {
      this.number = extent.replica();
      this.firstBlock = extent.number() << Blocks.EXTENT_SHIFT;
    }

    void start() {
      OpenReplica replica = host.replica(number);
      if (replica == null) {
        pause(0);
        return;
      }
      tick();
      VolumeMap map = replica.content().map();
      cache.holdAtOnce(
          map, firstBlock, firstBlock + EXTENT_BLOCKS, MapCache.Need.MERGE, this::pinned);
    }

    private void tick() {
      if (!finished && !stopped) {
        ticks++;
        timers.after(TICK_NANOS, this::tick);
      }
    }

    private void pinned(Hold pages) {
      if (pages == null) {
        return; // the disk has failed
      }
      hold = pages;
      OpenReplica replica = host.replica(number);
      located =
          replica == null
              ? null
              : BlockLookup.in(replica.content().map(), firstBlock, EXTENT_BLOCKS);
      if (stopped || located == null || !isScattered(located.places())) {
        finish();
        return;
      }
      BlockRun run = located.run();
      int[] storedBytes = dataBlocks().map(run::storedBytes).toArray();
      reads = new BlockReader(disk, pool, segments, located.places(), storedBytes, this::readDone);
      reads.start();
    }

    private IntStream dataBlocks() {
      return IntStream.range(0, EXTENT_BLOCKS)
          .filter(i -> located.run().kinds()[i] == BlockKind.DATA);
    }

    /** An extent with a corrupt block stays where it is, for read repair. */
    private void readDone() {
      OpenReplica replica = host.replica(number);
      BlockRun run = located.run();
      int[] blocks = dataBlocks().toArray();
      LogEntry[] moved = new LogEntry[blocks.length];
      int[] sources = new int[blocks.length];
      boolean intact = true;
      for (int i = 0; i < blocks.length; i++) {
        int block = blocks[i];
        int crc = run.crcs()[block];
        intact &= reads.intact(i, crc);
        moved[i] =
            LogEntry.data(number, firstBlock + block, run.versions()[block], crc, run.seal(block))
                .moved(0);
        sources[i] = reads.at(i);
      }
      if (stopped || replica == null || !intact) {
        reads.bytes().release();
        finish();
        return;
      }
      wear.charge(moved.length);
      stream.submit(
          new Append(replica, moved, sources, located.places(), reads.bytes(), 0, this::moved)
              .causedBy(WriteCause.DEFRAGMENTATION));
    }

    private void moved(boolean failed) {
      if (!failed) {
        host.defragmented(located.places().length);
      }
      finish();
    }

    private void finish() {
      finished = true;
      hold.release();
      pause(ticks * TICK_NANOS * (clientsActive ? BUSY_PAUSE_FACTOR : 0));
      clientsActive = false;
    }
  }
}
