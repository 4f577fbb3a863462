package io.ashlar.store.engine;

import io.ashlar.store.checkpoint.Checkpointer;
import io.ashlar.store.segment.SegmentReserve;
import io.ashlar.store.segment.Segments;
import java.util.ArrayList;
import java.util.List;

/**
 * Takes the checkpoints that only shorten the next start: before a graceful stop, when writes have
 * ceased, and for the scrubber's position. They never use reserved segments. Loop thread only.
 */
final class OptionalCheckpoints {
  private static final int IDLE_TICKS = 30;

  /** Fewer entries replay quickly on any disk. */
  private static final int IDLE_ENTRIES_MIN = 1024;

  private final Checkpointer checkpointer;
  private final Segments segments;
  private final List<Runnable> waiting = new ArrayList<>();
  private long unsavedEntries;
  private int idleTicks;

  OptionalCheckpoints(Checkpointer checkpointer, Segments segments, long replayedEntries) {
    this.checkpointer = checkpointer;
    this.segments = segments;
    this.unsavedEntries = replayedEntries;
  }

  void entriesApplied(int count) {
    unsavedEntries += count;
    idleTicks = 0;
  }

  /** A checkpoint has captured all applied entries. */
  void frozen() {
    unsavedEntries = 0;
  }

  /** Call every second. */
  void tick() {
    if (unsavedEntries >= IDLE_ENTRIES_MIN && ++idleTicks >= IDLE_TICKS) {
      request();
    }
  }

  void request() {
    if (checkpointer.idle() && segments.freeCount() > SegmentReserve.GC.segments(segments)) {
      checkpointer.start();
    }
  }

  /** Calls back, possibly inside the call, when the entries applied so far need no replay. */
  void saveAll(Runnable done) {
    whenIdle(() -> {
      if (unsavedEntries > 0) {
        request();
      }
      whenIdle(done);
    });
  }

  private void whenIdle(Runnable task) {
    if (checkpointer.idle() || checkpointer.isStopped()) {
      task.run();
    } else {
      waiting.add(task);
    }
  }

  /** A checkpoint is durable, or the disk has failed. */
  void ended() {
    List<Runnable> all = List.copyOf(waiting);
    waiting.clear();
    all.forEach(Runnable::run);
  }
}
