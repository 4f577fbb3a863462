package io.ashlar.store.segment;

import io.ashlar.store.PackedList;
import io.ashlar.store.format.BatchLayout;
import io.ashlar.store.format.EntryKind;
import io.ashlar.store.format.Format;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.map.Place;
import java.nio.ByteBuffer;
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
  private static final int PAGE_AT = Format.ENTRY_BYTES;
  private static final int OFFSET_AT = PAGE_AT + Integer.BYTES;
  private static final int LSN_AT = OFFSET_AT + Integer.BYTES;
  private static final PackedList.Rows<PlacedEntry> ROWS =
      new PackedList.Rows<>(LSN_AT + Long.BYTES, PlacedEntry::encode, PlacedEntry::decode);

  private void encode(ByteBuffer row) {
    entry.encode(row, 0);
    row.putInt(PAGE_AT, page).putInt(OFFSET_AT, offsetBytes).putLong(LSN_AT, lsn);
  }

  private static PlacedEntry decode(ByteBuffer row) {
    return new PlacedEntry(
        LogEntry.decode(row, 0), row.getInt(PAGE_AT), row.getInt(OFFSET_AT), row.getLong(LSN_AT));
  }

  /** Computes positions from the BATCH marks among the entries. Read the result in order. */
  public static List<PlacedEntry> place(List<LogEntry> entries) {
    List<PlacedEntry> placed = new PackedList<>(ROWS);
    int mark = 0;
    while (mark < entries.size()) {
      List<PlacedEntry> batch = placeBatch(entries, mark);
      placed.addAll(batch);
      mark += 1 + batch.size();
    }
    return placed;
  }

  /** The entries of the batch whose mark is at this index. */
  public static List<PlacedEntry> placeBatch(List<LogEntry> entries, int markIndex) {
    LogEntry mark = entries.get(markIndex);
    List<LogEntry> batch = new ArrayList<>();
    for (int i = markIndex + 1;
        i < entries.size() && entries.get(i).kind() != EntryKind.BATCH;
        i++) {
      batch.add(entries.get(i));
    }
    List<PlacedEntry> placed = new ArrayList<>(batch.size());
    BatchLayout layout = BatchLayout.of(batch);
    for (int i = 0; i < batch.size(); i++) {
      int page = (int) mark.first() + layout.at(i) / Format.PAGE_BYTES;
      int offset = layout.at(i) % Format.PAGE_BYTES;
      placed.add(new PlacedEntry(batch.get(i), page, offset, mark.version()));
    }
    return placed;
  }

  /** The disk location of the payload. */
  public long place(Segments segments, int segment) {
    return Place.of(segments.pageNumber(segment, page), offsetBytes);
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
