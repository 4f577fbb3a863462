package io.ashlar.store.engine;

import static io.ashlar.store.format.Format.PAGE_BYTES;

import io.ashlar.block.Payload;
import io.ashlar.block.PayloadPool;
import io.ashlar.env.Timers;
import io.ashlar.env.UnwrittenSpace;
import io.ashlar.env.UnwrittenSpace.Range;
import io.ashlar.store.StoreCounters;
import io.ashlar.store.WriteCause;
import io.ashlar.store.format.Format;
import io.ashlar.store.schedule.DiskScheduler;
import io.ashlar.store.segment.Segments;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Writes zeros to the {@link UnwrittenSpace} in the segments that the log opens next, so that a
 * commit there does not also commit the host's journal. The file system records the progress.
 * Invariant I34: only free segments are written, and none is opened meanwhile. Loop thread only.
 */
final class Prewriter {
  /** Bounds what an idle node writes, and what a thin-provisioned host allocates early. */
  static final int SEGMENTS_AHEAD = 2;

  /** A commit may wait behind one such write, and the next one pays for the journal. */
  static final int WRITE_BYTES_MAX = 1 << 20;

  /** Beside clients, the zeros get a quarter of the time. With a tenth, commits outrun them. */
  private static final int PAUSE_FACTOR = 3;

  /** With more data for each sync, many writes share a journal commit, and zeros slow them down. */
  private static final long BULK_BYTES_PER_SYNC = 32 << 10;

  private final DiskScheduler scheduler;
  private final PayloadPool pool;
  private final Timers timers;
  private final Segments segments;
  private final StoreCounters counters;
  private final Runnable wakeWriters;
  private final Optional<UnwrittenSpace> unwritten;

  /** For the next segments, the first page that may be unwritten. */
  private final Map<Integer, Integer> nextPages = new HashMap<>();

  private boolean enabled;
  private boolean busy;
  private boolean bulkLoad;
  private long bytesAtTick;
  private long syncsAtTick;

  Prewriter(
      DiskScheduler scheduler,
      PayloadPool pool,
      Timers timers,
      Segments segments,
      StoreCounters counters,
      Runnable wakeWriters) {
    this.scheduler = scheduler;
    this.pool = pool;
    this.timers = timers;
    this.segments = segments;
    this.counters = counters;
    this.wakeWriters = wakeWriters;
    this.unwritten = scheduler.device().unwrittenSpace();
    // A disk that takes discards is meant to give its free space back.
    this.enabled = unwritten.isPresent() && !scheduler.direct().canDiscard();
  }

  void stop() {
    enabled = false;
  }

  /** Call every second. */
  void tick() {
    long bytes = counters.writtenBytes(WriteCause.CLIENT) + counters.writtenBytes(WriteCause.COPY);
    long syncs = scheduler.device().syncs();
    bulkLoad = bytes - bytesAtTick > (syncs - syncsAtTick + 1) * BULK_BYTES_PER_SYNC;
    bytesAtTick = bytes;
    syncsAtTick = syncs;
    pump();
  }

  /** Call when the free list has changed. */
  void pump() {
    if (!enabled || busy || bulkLoad) {
      return;
    }
    List<Integer> ahead = segments.nextFree(SEGMENTS_AHEAD);
    nextPages.keySet().retainAll(ahead);
    for (int segment : ahead) {
      // The first page stays: by its old header, recovery recognizes the segment as unused.
      int page = nextPages.getOrDefault(segment, 1);
      if (page < segments.segmentPages() && segments.mayErase(segment)) {
        busy = true;
        long bytes = (long) (segments.segmentPages() - page) * PAGE_BYTES;
        Range rest = new Range(segments.offsetBytes(segment, page), bytes);
        unwritten.orElseThrow().findFirst(rest, range -> found(segment, range));
        return;
      }
    }
  }

  private void found(int segment, Optional<Range> range) {
    if (range.isEmpty()) {
      nextPages.put(segment, segments.segmentPages());
      resume();
    } else if (enabled && segments.mayErase(segment)) {
      write(segment, range.get());
    } else {
      resume();
    }
  }

  private void write(int segment, Range range) {
    int bytes = (int) Math.min(range.lengthBytes(), WRITE_BYTES_MAX);
    long endInSegment = range.offsetBytes() + bytes - segments.offsetBytes(segment, 0);
    nextPages.put(segment, (int) (endInSegment / PAGE_BYTES));
    Payload zeros = pool.lease(bytes);
    Format.zero(zeros.view(), bytes / PAGE_BYTES);
    long startedAt = scheduler.sharing().nanos();
    segments.beginErase(segment);
    scheduler
        .direct()
        .write(
            range.offsetBytes(),
            zeros.view(),
            errno -> {
              zeros.release();
              written(errno, bytes, scheduler.sharing().nanos() - startedAt);
            });
  }

  private void written(int errno, int bytes, long nanos) {
    segments.endErase();
    wakeWriters.run();
    if (errno != 0) {
      stop(); // no data depends on the zeros, so only the log's own writes judge the disk
      return;
    }
    counters.written(WriteCause.PREWRITE, bytes);
    timers.after(scheduler.hasClients() ? PAUSE_FACTOR * nanos : 0, this::resume);
  }

  private void resume() {
    busy = false;
    pump();
  }
}
