package io.ashlar.store.format;

import static io.ashlar.store.format.Format.ENTRY_BYTES;
import static io.ashlar.store.format.Format.HEADER_BYTES;
import static io.ashlar.store.format.Format.PAGE_BYTES;

import io.ashlar.store.map.NodeWord;
import java.util.List;

/**
 * Payload offsets within a batch. Payloads smaller than a page are packed after the entries; the
 * others follow, one page each. Immutable.
 */
public final class BatchLayout {
  private final int[] at;
  private final int packedBytes;

  private BatchLayout(int[] at, int packedBytes) {
    this.at = at;
    this.packedBytes = packedBytes;
  }

  public static BatchLayout of(List<LogEntry> entries) {
    int[] at = new int[entries.size()];
    int packed = 0;
    for (int i = 0; i < at.length; i++) {
      if (entries.get(i).isPacked()) {
        at[i] = HEADER_BYTES + at.length * ENTRY_BYTES + packed;
        packed += packedBytes(entries.get(i));
      }
    }
    int front = headerPages(at.length, packed);
    int pages = 0;
    for (int i = 0; i < at.length; i++) {
      LogEntry entry = entries.get(i);
      if (!entry.isPacked()) {
        at[i] = (front + pages) * PAGE_BYTES;
        pages += entry.fillsPage() ? 1 : 0;
      }
    }
    return new BatchLayout(at, packed);
  }

  /** Bytes that the entry's payload takes in the packed area. */
  public static int packedBytes(LogEntry entry) {
    return entry.isPacked() ? NodeWord.units(entry.storedBytes()) * NodeWord.UNIT_BYTES : 0;
  }

  /** Pages of header, entries and packed payloads. */
  public static int headerPages(int entries, int packedBytes) {
    return Format.pages(HEADER_BYTES + entries * ENTRY_BYTES + packedBytes);
  }

  /** Offset of an entry's payload, or of the first payload page if it has none. */
  public int at(int index) {
    return at[index];
  }

  public int packedBytes() {
    return packedBytes;
  }

  public int headerPages() {
    return headerPages(at.length, packedBytes);
  }
}
