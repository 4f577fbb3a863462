package io.ashlar.store.segment;

import io.ashlar.store.format.BatchLayout;
import io.ashlar.store.format.EntryKind;
import io.ashlar.store.format.Format;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.map.Place;
import java.util.ArrayList;
import java.util.List;

/**
 * A log entry with its position in a segment.
 *
 * @param page where its payload begins; without a payload, the batch's first payload page
 * @param offsetBytes within that page
 * @param lsn of its batch
 */
public record PlacedEntry(LogEntry entry, int page, int offsetBytes, long lsn) {
  /** Computes positions from the BATCH marks among the entries. */
  public static List<PlacedEntry> place(List<LogEntry> entries) {
    List<PlacedEntry> placed = new ArrayList<>(entries.size());
    int mark = 0;
    while (mark < entries.size()) {
      int end = mark + 1;
      while (end < entries.size() && entries.get(end).kind() != EntryKind.BATCH) {
        end++;
      }
      placeBatch(entries.get(mark), entries.subList(mark + 1, end), placed);
      mark = end;
    }
    return placed;
  }

  private static void placeBatch(LogEntry mark, List<LogEntry> batch, List<PlacedEntry> placed) {
    BatchLayout layout = BatchLayout.of(batch);
    for (int i = 0; i < batch.size(); i++) {
      int page = (int) mark.first() + layout.at(i) / Format.PAGE_BYTES;
      int offset = layout.at(i) % Format.PAGE_BYTES;
      placed.add(new PlacedEntry(batch.get(i), page, offset, mark.version()));
    }
  }

  /** The disk location of the payload. */
  public long place(Segments segments, int segment) {
    return Place.of(segments.diskPage(segment, page), offsetBytes);
  }

  /** The first segment page after the payload. */
  public int endPage() {
    long bytes =
        switch (entry.kind()) {
          case NODE -> entry.count() + entry.storedBytes();
          case CHECKPOINT -> entry.version();
          default -> entry.isPacked() ? offsetBytes + entry.storedBytes() : Format.PAGE_BYTES;
        };
    return page + Format.pages((int) bytes);
  }
}
