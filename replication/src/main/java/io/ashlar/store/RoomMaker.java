package io.ashlar.store;

import io.ashlar.env.Timers;
import io.ashlar.store.map.MapCache;

/**
 * Schedules garbage collection and checkpoints to keep segments free and bound log replay.
 * Invariant: an idle disk eventually stops both. Loop thread only.
 */
final class RoomMaker {

  private static final int WANTED_MAX = 64;

  /**
   * Checkpoints to try when no segment is empty. The first rewrites moved index pages; the others
   * release space held by lost blocks.
   */
  private static final int CHECKPOINTS_WORTH_IT = 3;

  /** Bounds replay to 512 MiB of log, or less on a small disk. */
  private static final int BEHIND_MAX = 8;

  /** Bounds replay memory, at about 512 bytes per entry. */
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
   * @param segmentAtCheckpoint the last sequence in the recovered checkpoint; later segments count
   *     towards the replay bound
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

  /** A writer is waiting for a free segment. */
  void needed() {
    needed = true;
    look();
  }

  /** A checkpoint is durable. */
  void freed() {
    needed = false;
    look();
  }

  /** Dead data was released. */
  void lessIsLive() {
    checkpointsWorthIt = CHECKPOINTS_WORTH_IT;
    look();
  }

  void stop() {
    stopped = true;
  }

  /** Schedules a decision. Deferred, because the caller may be in the middle of a batch. */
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
