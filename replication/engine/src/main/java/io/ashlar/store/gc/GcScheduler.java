package io.ashlar.store.gc;

import io.ashlar.env.Timers;
import io.ashlar.store.checkpoint.Checkpointer;
import io.ashlar.store.format.Format;
import io.ashlar.store.log.LogSequence;
import io.ashlar.store.map.MapCache;
import io.ashlar.store.segment.SegmentReserve;
import io.ashlar.store.segment.Segments;

/**
 * Schedules garbage collection and checkpoints to keep segments free and bound log replay.
 * Invariant: an idle disk eventually stops both. Loop thread only.
 */
public final class GcScheduler {

  private static final int WANTED_MAX = 64;

  /** The cleaner reaches its full pace when it lacks this share of the spare segments. */
  private static final double LAG_RANGE = 0.5;

  /**
   * Checkpoints to try when no segment is empty. The first rewrites moved index pages; the others
   * release space held by lost blocks.
   */
  private static final int CHECKPOINT_ATTEMPTS = 3;

  /** Bounds replay to 512 MiB of log, or less on a small disk. */
  private static final int REPLAY_SEGMENTS_MAX = 8;

  /** Bounds the CPU time of a replay. */
  private static final int ENTRIES_MAX = 300_000;

  /** On a large disk, the log between checkpoints is this many times their recurring cost. */
  private static final int AMORTIZATION = 32;

  /** That stretches the replay bounds by at most this factor. */
  private static final int STRETCH_MAX = 4;

  /** A large disk frees this many segments with one checkpoint, unless space is short. */
  private static final int FREED_AT_ONCE = 32;

  /** Empty segments wait this long for a checkpoint that is due anyway. */
  private static final int FREE_EARLY_TICKS = 10;

  private static final int DEADLOCK_TICKS = 2;

  /** One in this many segments may wait for the sweep to merge its moves. */
  private static final int AWAITING_SHARE = 40;

  private final Timers timers;
  private final Segments segments;
  private final LogSequence sequence;
  private final MapCache cache;
  private final SegmentCleaner cleaner;
  private final BufferSweeper sweeper;
  private final Checkpointer checkpointer;

  private long segmentAtCheckpoint;
  private long entriesAtCheckpoint;
  private int ticksSinceCheckpoint;
  private int stalledTicks;
  private long liveAtSearch = -1;
  private boolean longReplay;
  private boolean needed;
  private int checkpointAttempts = CHECKPOINT_ATTEMPTS;
  private boolean due;
  private boolean stopped;

  /**
   * @param segmentAtCheckpoint the last sequence in the recovered checkpoint; later segments count
   *     towards the replay bound
   */
  public GcScheduler(
      Timers timers,
      Segments segments,
      LogSequence sequence,
      MapCache cache,
      SegmentCleaner cleaner,
      BufferSweeper sweeper,
      Checkpointer checkpointer,
      long segmentAtCheckpoint) {
    this.timers = timers;
    this.segments = segments;
    this.sequence = sequence;
    this.cache = cache;
    this.cleaner = cleaner;
    this.sweeper = sweeper;
    this.checkpointer = checkpointer;

    this.segmentAtCheckpoint = segmentAtCheckpoint;
  }

  /** Lets a large disk take checkpoints less often as they get larger. */
  public void allowLongReplay() {
    if (segments.isLarge()) {
      longReplay = true;
      cache.useLargeReserve();
    }
  }

  /** Index pages were dirtied or written. */
  public void indexChanged() {
    int before = segments.indexSegments();
    if (longReplay) {
      segments.reserveForIndex(cache.unsavedBytes());
    }
    if (segments.indexSegments() > before
        || cleaner.mayResume()
        || (cache.wantsCheckpoint() && checkpointer.idle())) {
      schedule();
    }
  }

  /** A writer is waiting for a free segment. */
  public void spaceNeeded() {
    needed = true;
    schedule();
  }

  /** A checkpoint is durable. */
  public void checkpointDone() {
    ticksSinceCheckpoint = 0;
    needed = false;
    cleaner.allowMoves();
    schedule();
  }

  /**
   * Frees dead space before it is needed, so that it can be discarded. Call every second.
   *
   * @param quiet whether clients write little. Otherwise sparse segments may yet die by themselves
   */
  public void freeEarly(boolean quiet) {
    if (stopped || segments.freeCount() < wantedSegments()) {
      return;
    }
    if (quiet && !cleaner.busy() && liveAtSearch != segments.liveTotal()) {
      cleaner.startNearlyDead();
      liveAtSearch = cleaner.busy() ? -1 : segments.liveTotal();
    }
    if (++ticksSinceCheckpoint % FREE_EARLY_TICKS == 0) {
      long gain = (long) segments.empty().size() * segments.segmentPages() * Format.PAGE_BYTES;
      if (gain > AMORTIZATION * (segments.checkpointBytes() + cache.unsavedBytes())) {
        checkpoint();
      }
    }
  }

  /**
   * Whether the cleaner's moves wait for a segment that only they can free. That follows a crash,
   * which closes the segment that the cleaner had opened. Call every second.
   */
  public boolean isDeadlocked(boolean movesWait) {
    boolean stalled = movesWait && checkpointer.idle() && segments.empty().isEmpty();
    stalledTicks = stalled ? stalledTicks + 1 : 0;
    return stalledTicks >= DEADLOCK_TICKS;
  }

  /** Dead data was released. */
  public void spaceReleased() {
    checkpointAttempts = CHECKPOINT_ATTEMPTS;
    schedule();
  }

  public void stop() {
    stopped = true;
  }

  /** Schedules a decision. Deferred, because the caller may be in the middle of a batch. */
  public void schedule() {
    if (!due) {
      due = true;
      timers.after(
          0,
          () -> {
            due = false;
            if (!stopped) {
              decide();
            }
          });
    }
  }

  private int wantedSegments() {
    int reserve = SegmentReserve.FOREGROUND.segments(segments);
    return reserve + 2 + Math.min(WANTED_MAX, segments.count() / 16);
  }

  /** Whether as many segments are free as garbage collection aims for. */
  public boolean hasSpareSegments() {
    return segments.freeCount() + freedAtOnce() > wantedSegments();
  }

  private int freedAtOnce() {
    return segments.isLarge() ? FREED_AT_ONCE : 1;
  }

  private double stretch() {
    double recurring = (double) (segments.checkpointBytes() + cache.dirtyInteriorBytes());
    double usual = (double) REPLAY_SEGMENTS_MAX * segments.segmentPages() * Format.PAGE_BYTES;
    return longReplay ? Math.clamp(AMORTIZATION * recurring / usual, 1, STRETCH_MAX) : 1;
  }

  private void decide() {
    int free = segments.freeCount();
    int reserve = SegmentReserve.FOREGROUND.segments(segments);
    int wanted = wantedSegments();
    // Each checkpoint fills segments with its record and empties those of the previous record.
    // Counting either would make one checkpoint trigger the next.
    int record = segments.checkpointSegments();
    int behindMax = Math.clamp(segments.count() / 8, 2, REPLAY_SEGMENTS_MAX) + 2 * record;
    boolean behind =
        sequence.lastSegment() - segmentAtCheckpoint >= behindMax * stretch()
            || sequence.entries() - entriesAtCheckpoint >= ENTRIES_MAX * stretch();
    if (behind || cache.wantsCheckpoint()) {
      checkpoint();
    }
    int awaiting = cleaner.awaiting();
    if (free < wanted + lead()) {
      reclaimSpace(free, reserve, wanted, awaiting);
    } else {
      sweeper.setHurried(false);
    }
    cleaner.resume();
  }

  /** The segments by which cleaning starts earlier, because its victims wait for the sweep. */
  private int lead() {
    return cache.bufferBudget().isOn() ? segments.count() / AWAITING_SHARE : 0;
  }

  private void reclaimSpace(int free, int reserve, int wanted, int awaiting) {
    int record = segments.checkpointSegments();
    int empty = segments.empty().size();
    int gain = Math.max(0, empty - record);
    boolean urgent = needed || free <= reserve + 1;
    boolean enough = free < wanted && gain >= freedAtOnce() && free + gain >= wanted;
    int lacking = wanted + lead() - free - gain - awaiting;
    if ((needed && empty > 0) || enough || (urgent && gain + segments.indexSegments() > 0)) {
      checkpoint();
    }
    cleaner.setLag(urgent ? 1 : (lacking - 1) / (LAG_RANGE * (wanted - reserve)));
    if (cleaner.needsCheckpoint()) {
      checkpoint();
    }
    boolean hurried = awaiting > 0 && free + gain < wanted;
    // A lap over a large map takes minutes, so writers that lack space do not wait for it.
    if (lacking > 0 || (urgent && hurried)) {
      if (cleaner.start(urgent)) {
        checkpointAttempts = CHECKPOINT_ATTEMPTS;
      } else if (urgent && cache.bufferBudget().updates() > 0) {
        hurried = true;
      } else if (urgent && checkpointAttempts > 0 && checkpointer.idle()) {
        checkpointAttempts--;
        checkpoint();
      }
    }
    sweeper.setHurried(hurried);
  }

  private void checkpoint() {
    if (checkpointer.idle()) {
      segmentAtCheckpoint = sequence.lastSegment();
      entriesAtCheckpoint = sequence.entries();
      checkpointer.start();
    }
  }
}
