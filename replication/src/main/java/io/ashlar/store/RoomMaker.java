package io.ashlar.store;

import io.ashlar.env.Timers;
import io.ashlar.store.map.MapCache;

/**
 * Decides when to collect and when to write a checkpoint: so that there are always some free
 * segments, that a crash has not too much of the log to read, and that nothing is done for nothing.
 * Loop thread only.
 */
final class RoomMaker {

  private static final int WANTED_MAX = 64;

  /**
   * Checkpoints that may make room although no segment is empty yet: the first one ends nodes that
   * were written anew, the next ones free what only lost blocks kept ({@link Segments#forgetLost}).
   */
  private static final int CHECKPOINTS_WORTH_IT = 3;

  /** Segments that a crash has to read at most: half a GiB, or a part of a small disk. */
  private static final int BEHIND_MAX = 8;

  /** Entries of the log that a crash has to read, about: half a KiB of memory each. */
  private static final int ENTRIES_MAX = 300_000;

  private final Timers timers;
  private final Segments segments;
  private final LogSequence sequence;
  private final MapCache cache;
  private final Collector collector;
  private final Checkpointer checkpointer;

  private long segmentAtCheckpoint;
  private long entriesAtCheckpoint;
  private boolean needed;
  private int checkpointsWorthIt = CHECKPOINTS_WORTH_IT;
  private boolean due;
  private boolean stopped;

  /**
   * @param segmentAtCheckpoint the last one that the checkpoint on the disk knows of: what earlier
   *     processes wrote after it has to be read again too
   */
  RoomMaker(
      Timers timers,
      Segments segments,
      LogSequence sequence,
      MapCache cache,
      Collector collector,
      Checkpointer checkpointer,
      long segmentAtCheckpoint) {
    this.timers = timers;
    this.segments = segments;
    this.sequence = sequence;
    this.cache = cache;
    this.collector = collector;
    this.checkpointer = checkpointer;

    this.segmentAtCheckpoint = segmentAtCheckpoint;
  }

  /** Something waits for a free segment. */
  void needed() {
    needed = true;
    look();
  }

  /** A checkpoint is durable. */
  void freed() {
    needed = false;
    look();
  }

  /** Something dead was let go of. */
  void lessIsLive() {
    checkpointsWorthIt = CHECKPOINTS_WORTH_IT;
    look();
  }

  /** Nothing is begun any more. */
  void stop() {
    stopped = true;
  }

  /**
   * The number of free segments, or what lives, has changed. Looked at in a turn of its own: who
   * tells it may be in the middle of a batch.
   */
  void look() {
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

  private void decide() {
    int free = segments.freeCount();
    int reserve = SegmentReserve.FOREGROUND.segments(segments);
    int wanted = reserve + 2 + Math.min(WANTED_MAX, segments.count() / 16);
    // Each checkpoint fills segments with its record and empties those of the previous record.
    // Counting either would make one checkpoint trigger the next.
    int record = segments.checkpointSegments();
    int behindMax = Math.clamp(segments.count() / 8, 2, BEHIND_MAX) + 2 * record;
    boolean behind =
        sequence.lastSegment() - segmentAtCheckpoint >= behindMax
            || sequence.entries() - entriesAtCheckpoint >= ENTRIES_MAX;
    if (behind || cache.wantsCheckpoint()) {
      checkpoint();
    }
    if (free >= wanted) {
      return;
    }
    int empty = segments.empty().size();
    int gain = Math.max(0, empty - record);
    boolean urgent = needed || free <= reserve + 1;
    if ((needed && empty > 0) || (gain > 0 && (urgent || free + gain >= wanted))) {
      checkpoint();
    }
    if (free + gain < wanted) {
      if (collector.start(urgent)) {
        checkpointsWorthIt = CHECKPOINTS_WORTH_IT;
      } else if (urgent && checkpointsWorthIt > 0 && checkpointer.idle()) {
        checkpointsWorthIt--;
        checkpoint();
      }
    }
  }

  private void checkpoint() {
    if (checkpointer.idle()) {
      segmentAtCheckpoint = sequence.lastSegment();
      entriesAtCheckpoint = sequence.entries();
      checkpointer.start();
    }
  }
}
