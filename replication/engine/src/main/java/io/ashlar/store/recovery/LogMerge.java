package io.ashlar.store.recovery;

import io.ashlar.store.format.EntryKind;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.segment.PlacedEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;

/** Merges the batches of several segments into LSN order, decoding one batch at a time. */
final class LogMerge {
  /** An entry to replay; {@code meta} holds a META payload if it was already read. */
  record Replayed(PlacedEntry placed, int segment, ByteBuffer meta) {}

  /** The batch whose mark is at an index of a segment's entries. */
  private record Cursor(
      int segment, List<LogEntry> entries, Iterator<ByteBuffer> metas, int mark, long lsn) {}

  private final PriorityQueue<Cursor> cursors =
      new PriorityQueue<>(Comparator.comparingLong(Cursor::lsn));
  private final long checkpointLsn;

  LogMerge(long checkpointLsn) {
    this.checkpointLsn = checkpointLsn;
  }

  /**
   * @param metas the payloads of all its META entries, or none
   */
  void add(int segment, List<LogEntry> entries, List<ByteBuffer> metas) {
    queue(segment, entries, metas.iterator(), 0);
  }

  private void queue(int segment, List<LogEntry> entries, Iterator<ByteBuffer> metas, int mark) {
    if (mark < entries.size()) {
      cursors.add(new Cursor(segment, entries, metas, mark, entries.get(mark).version()));
    }
  }

  /** The next batch after the checkpoint; empty at the end of the log. */
  List<Replayed> nextBatch() {
    List<Replayed> batch = new ArrayList<>();
    while (batch.isEmpty() && !cursors.isEmpty()) {
      Cursor at = cursors.remove();
      List<PlacedEntry> entries = PlacedEntry.placeBatch(at.entries, at.mark);
      for (PlacedEntry placed : entries) {
        boolean read = placed.entry().kind() == EntryKind.META && at.metas.hasNext();
        ByteBuffer meta = read ? at.metas.next() : null;
        if (placed.lsn() > checkpointLsn) {
          batch.add(new Replayed(placed, at.segment, meta));
        }
      }
      queue(at.segment, at.entries, at.metas, at.mark + 1 + entries.size());
    }
    return batch;
  }
}
