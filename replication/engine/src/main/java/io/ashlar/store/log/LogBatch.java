package io.ashlar.store.log;

import static io.ashlar.store.format.Format.PAGE_BYTES;

import io.ashlar.block.Payload;
import io.ashlar.store.WriteCause;
import io.ashlar.store.format.BatchLayout;
import io.ashlar.store.format.Format;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.map.Place;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The content of one disk write, as runs of its appends' entries. A long run of whole blocks is
 * written from its payload; all else is copied behind the header. Loop thread only, except for
 * {@link #copyPayloads}.
 */
final class LogBatch {
  static final int PAYLOAD_PAGES_MAX = 256;
  private static final int ENTRIES_MAX = 1024;

  /** Consecutive entries of one append. */
  static final class Run {
    final Append append;

    /** The index of its first entry in the append. */
    final int from;

    /** The same in the batch. */
    private final int at;

    /** Whether its entries are whole blocks that are adjacent in the payload. */
    private final boolean contiguous;

    private int count;
    private int storedBytes;

    /** Its bytes, unless they are copied. */
    private ByteBuffer inPlace;

    private Run(Append append, int from, int at) {
      this.append = append;
      this.from = from;
      this.at = at;
      this.contiguous = append.isWholeBlock(from);
    }

    private boolean continuesWith(Append other, int index) {
      if (other != append || index != from + count || append.isWholeBlock(index) != contiguous) {
        return false;
      }
      return !contiguous || append.sources[index] == append.sources[from] + storedBytes;
    }
  }

  final List<Run> runs = new ArrayList<>();

  /** Appends whose last entry is in this batch. */
  final List<Append> ending = new ArrayList<>();

  /** The entries behind the runs. */
  final List<LogEntry> progress = new ArrayList<>();

  boolean returned;
  int errno;
  long lsn;
  long firstPage;

  private final SegmentWriter writer;
  private final int payloadPagesMax;
  private final List<LogEntry> entries = new ArrayList<>();
  private int packedBytes;
  private int payloadPages;
  private BatchLayout layout;

  LogBatch(SegmentWriter writer, int payloadPagesMax) {
    this.writer = writer;
    this.payloadPagesMax = Math.min(payloadPagesMax, PAYLOAD_PAGES_MAX);
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  /** Returns false if the entry does not fit. */
  boolean add(Append append, int index) {
    LogEntry entry = append.entries[index];
    int packed = packedBytes + BatchLayout.packedBytes(entry);
    int pages = payloadPages + (entry.fillsPage() ? 1 : 0);
    if (pages + Format.pages(packed) > payloadPagesMax
        || entries.size() == ENTRIES_MAX
        || !writer.fits(entries.size() + progress.size() + 1, packed, pages)) {
      return false;
    }
    if (runs.isEmpty() || !runs.getLast().continuesWith(append, index)) {
      runs.add(new Run(append, index, entries.size()));
    }
    Run run = runs.getLast();
    run.count++;
    run.storedBytes += entry.storedBytes();
    entries.add(entry);
    packedBytes = packed;
    payloadPages = pages;
    return true;
  }

  boolean fitsProgress(int count) {
    return writer.fits(entries.size() + progress.size() + count, packedBytes, payloadPages);
  }

  /**
   * Takes its place in the log. Returns the encoded header, with space for {@link #copyPayloads}.
   */
  Payload seal(long itsLsn) {
    lsn = itsLsn;
    entries.addAll(progress);
    layout = BatchLayout.of(entries);
    int inPlacePages = 0;
    int overheadBytes = pages() * PAGE_BYTES;
    for (Run run : runs) {
      if (run.contiguous && run.count > 1) {
        ByteBuffer bytes = run.append.blocks(run.from, run.count);
        if (writer.writesInPlace(bytes)) {
          run.inPlace = bytes;
          inPlacePages += run.count;
        }
      }
      writer.count(run.append.cause(), run.storedBytes);
      overheadBytes -= run.storedBytes;
    }
    writer.count(WriteCause.LOG, overheadBytes);
    Payload buffer = writer.header(entries, packedBytes, payloadPages, inPlacePages, lsn);
    firstPage = writer.allocate(pages(), entries, layout.headerPages(), lsn);
    return buffer;
  }

  int pages() {
    return layout.headerPages() + payloadPages;
  }

  void copyPayloads(ByteBuffer buffer) {
    int omitted = 0;
    for (Run run : runs) {
      if (run.inPlace != null) {
        omitted += run.storedBytes;
        continue;
      }
      for (int i = 0; i < run.count; i++) {
        LogEntry entry = entries.get(run.at + i);
        if (entry.kind().hasPayload()) {
          int at = layout.at(run.at + i);
          run.append.copyPayload(run.from + i, buffer, entry.isPacked() ? at : at - omitted);
        }
      }
    }
  }

  /** The pieces of the buffer, and between them the runs that it omits. */
  ByteBuffer[] parts(Payload buffer) {
    List<ByteBuffer> parts = new ArrayList<>(2);
    int omitted = 0;
    int taken = 0;
    for (Run run : runs) {
      if (run.inPlace != null) {
        int until = layout.at(run.at) - omitted;
        if (until > taken) {
          parts.add(buffer.view(taken, until - taken));
        }
        parts.add(run.inPlace);
        taken = until;
        omitted += run.storedBytes;
      }
    }
    if (taken < buffer.lengthBytes()) {
      parts.add(buffer.view(taken, buffer.lengthBytes() - taken));
    }
    return parts.toArray(new ByteBuffer[0]);
  }

  /** The disk location of each entry's payload. */
  long[] places(Run run) {
    long[] places = new long[run.count];
    for (int i = 0; i < run.count; i++) {
      int at = layout.at(run.at + i);
      boolean stored = run.contiguous || entries.get(run.at + i).kind().hasPayload();
      places[i] = stored ? Place.of(firstPage + at / PAGE_BYTES, at % PAGE_BYTES) : Place.NONE;
    }
    return places;
  }
}
