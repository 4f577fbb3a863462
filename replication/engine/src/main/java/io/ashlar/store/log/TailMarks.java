package io.ashlar.store.log;

import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How far the foreground log was applied in each of its latest segments. Kept in memory that
 * survives a process crash, the marks let recovery tell a corrupt last batch from a torn one, at no
 * I/O cost. Invariant: a batch is marked after it is completely written and before it is
 * acknowledged. Owned by the opening thread, then by the loop.
 */
public final class TailMarks {
  /** Four marks: the open segment, and three full ones that may still lack a summary. */
  public static final int BYTES = 4 * Long.BYTES;

  private final ByteBuffer memory;
  private long latest;

  /**
   * @param memory zeros, or the previous process's marks
   */
  public TailMarks(ByteBuffer memory) {
    this.memory = memory;
  }

  /** Marks that end with the process. */
  public static TailMarks unshared() {
    return new TailMarks(ByteBuffer.allocate(BYTES));
  }

  /** Stores a {@link SegmentWriter#mark} over that of the same segment, or else the oldest. */
  public void advance(long mark) {
    if (mark == latest) {
      return;
    }
    latest = mark;
    int slot = 0;
    for (int at = 0; at < BYTES; at += Long.BYTES) {
      if (sequenceOf(memory.getLong(at)) == sequenceOf(mark)) {
        slot = at;
        break;
      }
      if (memory.getLong(at) < memory.getLong(slot)) {
        slot = at;
      }
    }
    memory.putLong(slot, mark);
  }

  /** By segment sequence, the page before which all batches were completely written. */
  public SortedMap<Long, Integer> endPages() {
    SortedMap<Long, Integer> pages = new TreeMap<>();
    for (int at = 0; at < BYTES; at += Long.BYTES) {
      long mark = memory.getLong(at);
      if (mark != 0) {
        pages.put(sequenceOf(mark), (int) mark);
      }
    }
    return pages;
  }

  public void clear() {
    for (int at = 0; at < BYTES; at += Long.BYTES) {
      memory.putLong(at, 0);
    }
  }

  private static long sequenceOf(long mark) {
    return mark >>> Integer.SIZE;
  }
}
