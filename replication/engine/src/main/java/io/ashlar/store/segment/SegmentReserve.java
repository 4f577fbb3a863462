package io.ashlar.store.segment;

/**
 * The free segments that each writer must leave to those that reclaim space. Invariant: a
 * checkpoint, which alone frees segments, always has space to complete.
 */
public enum SegmentReserve {
  /** Foreground writes leave space for garbage collection and checkpoints. */
  FOREGROUND,
  /** Garbage collection leaves space for index pages and a checkpoint. */
  GC,
  /** Index pages that are flushed to free memory leave space for a checkpoint. */
  INDEX_FLUSH,
  CHECKPOINT;

  public int segments(Segments table) {
    int record = table.checkpointSegments();
    int index = table.indexSegments();
    return switch (this) {
      case FOREGROUND -> 5 + 2 * record + index + table.cleaningSegments();
      case GC -> 3 + record + index;
      case INDEX_FLUSH -> 2 + record + index;
      case CHECKPOINT -> 0;
    };
  }
}
