package io.ashlar.store.log;

import static io.ashlar.store.format.Format.PAGE_BYTES;

import io.ashlar.block.Payload;
import io.ashlar.block.PayloadPool;
import io.ashlar.env.Disk;
import io.ashlar.store.PackedList;
import io.ashlar.store.WriteCause;
import io.ashlar.store.format.BatchHeader;
import io.ashlar.store.format.BatchLayout;
import io.ashlar.store.format.Format;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.format.SegmentSummary;
import io.ashlar.store.segment.SegmentReserve;
import io.ashlar.store.segment.Segments;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeSet;

/**
 * Appends one log stream's batches to its open segment, and closes a full segment with a summary.
 * Invariant: a summary is written only after everything it lists is durable. Loop thread only.
 */
public final class SegmentWriter {

  /**
   * Small entries fill few segments but cost as much replay memory, so their count can trigger a
   * checkpoint too.
   */
  private static final int ENTRIES_PER_CHECK = 1 << 16;

  /** Dependencies shared by all streams of a disk. */
  public record Shared(
      Disk disk,
      PayloadPool pool,
      Segments segments,
      GroupCommit gate,
      LogSequence sequence,
      long diskId,
      long generation) {}

  /** Callbacks into the engine. */
  public interface Host extends IoFailureHandler {
    /** A segment was opened or closed, or many entries were appended. */
    void spaceChanged();

    /** {@link #isSummarized} may be true again. */
    void summaryWritten();

    default void written(WriteCause cause, long bytes) {}
  }

  private final Shared shared;
  private final Host host;

  private PackedList<LogEntry> entries = LogEntry.newList();
  private int segment = -1;

  /** Where the next batch goes. */
  private int page;

  /** Up to here all batches are in the log. */
  private int appliedPage;

  private int durablePage;

  /** Sequences of segments that have no summary yet. */
  private final TreeSet<Long> closing = new TreeSet<>();

  private boolean stopped;

  public SegmentWriter(Shared shared, Host host) {
    this.shared = shared;
    this.host = host;
  }

  void stop() {
    stopped = true;
  }

  /** The heap that the open segment's entries take. */
  public long heapBytes() {
    return entries.heapBytes();
  }

  boolean isAtStart() {
    return page == 0;
  }

  int segment() {
    return segment;
  }

  /** The stream's applied position, to pass to {@link #durable} after a sync. */
  public long mark() {
    return segment < 0 ? 0 : shared.segments.sequence(segment) << Integer.SIZE | appliedPage;
  }

  public void durable(long mark) {
    if (segment >= 0 && mark >>> Integer.SIZE == shared.segments.sequence(segment)) {
      durablePage = Math.max(durablePage, (int) mark);
    }
  }

  /**
   * Whether all full segments up to this sequence have a summary. Without one, recovery takes
   * corruption at a segment's end for a torn write.
   */
  boolean isSummarized(long sequence) {
    return closing.isEmpty() || closing.first() > sequence;
  }

  /**
   * Ensures that the open segment fits a batch of this size.
   *
   * @param reserve the free segments to leave to other writers
   * @return false if a new segment is needed and only the reserve is left, or the next one is being
   *     erased
   */
  boolean ensureSpace(int entryCount, int payloadPages, SegmentReserve reserve) {
    if (segment >= 0 && !fits(entryCount, payloadPages)) {
      close();
    }
    if (segment < 0) {
      if (!shared.segments.mayOpen(reserve)) {
        return false;
      }
      segment = shared.segments.open(shared.sequence.nextSegment());
      page = 0;
      appliedPage = 0;
      durablePage = 0;
      host.spaceChanged();
    }
    return true;
  }

  /** Whether a batch of this many entries and payload pages leaves room for the summary. */
  boolean fits(int entryCount, int payloadPages) {
    return fits(entryCount, 0, payloadPages);
  }

  boolean fits(int entryCount, int packedBytes, int payloadPages) {
    int summary = SegmentSummary.pagesFor(entries.size() + entryCount + 1);
    return page + BatchLayout.headerPages(entryCount, packedBytes) + payloadPages + summary
        <= shared.segments.segmentPages();
  }

  /** The first payload page of an index batch that would be written now. */
  int firstPayloadPage(int entryCount) {
    return page + Format.pagesFor(entryCount);
  }

  /**
   * Leases a batch buffer with header and entries encoded. The caller fills in the payloads that it
   * does not write in place.
   */
  Payload header(
      List<LogEntry> batch, int packedBytes, int payloadPages, int inPlacePages, long lsn) {
    int headerPages = BatchLayout.headerPages(batch.size(), packedBytes);
    BatchHeader header =
        new BatchHeader(
            headerPages,
            batch.size(),
            payloadPages,
            shared.diskId,
            shared.segments.sequence(segment),
            page,
            durablePage,
            shared.generation,
            lsn,
            packedBytes);
    Payload buffer = shared.pool.lease((header.pages() - inPlacePages) * PAGE_BYTES);
    ByteBuffer into = Format.littleEndian(buffer.view());
    Format.zero(into, headerPages);
    for (int i = 0; i < batch.size(); i++) {
      batch.get(i).encode(into, BatchHeader.entryOffset(i));
    }
    header.encode(into);
    return buffer;
  }

  /**
   * Appends a batch of the index log.
   *
   * @return its first page on the disk
   */
  long write(Payload buffer, List<LogEntry> batch, int headerPages, long lsn, Disk.Callback done) {
    long first = allocate(buffer.lengthBytes() / PAGE_BYTES, batch, headerPages, lsn);
    count(WriteCause.INDEX, buffer.lengthBytes());
    writeAt(first, new ByteBuffer[] {buffer.view()}, done);
    return first;
  }

  /** Gives a batch its place in the log, and returns its first page for {@link #writeAt}. */
  long allocate(int pages, List<LogEntry> batch, int headerPages, long lsn) {
    int first = page;
    entries.add(LogEntry.batch(first, headerPages, lsn));
    entries.addAll(batch);
    long before = shared.sequence.entries();
    shared.sequence.addEntries(batch.size());
    if (before / ENTRIES_PER_CHECK != shared.sequence.entries() / ENTRIES_PER_CHECK) {
      host.spaceChanged();
    }
    page += pages;
    shared.segments.appended(segment, lsn);
    return shared.segments.pageNumber(segment, first);
  }

  boolean writesInPlace(ByteBuffer bytes) {
    return shared.disk.writesInPlace(bytes);
  }

  void writeAt(long firstPage, ByteBuffer[] parts, Disk.Callback done) {
    if (parts.length == 1) {
      shared.disk.write(firstPage << Format.PAGE_SHIFT, parts[0], done);
    } else {
      shared.disk.writeVectored(firstPage << Format.PAGE_SHIFT, parts, done);
    }
  }

  void count(WriteCause cause, long bytes) {
    host.written(cause, bytes);
  }

  /** Advances the applied position past the oldest in-flight batch. */
  void applied(int pages) {
    appliedPage += pages;
  }

  /**
   * Syncs first, because recovery trusts a summary without verifying the batches. The stream
   * continues in the next segment meanwhile.
   */
  private void close() {
    int full = segment;
    int endPage = page;
    List<LogEntry> listed = entries;
    entries = LogEntry.newList();
    shared.segments.closing(full);
    closing.add(shared.segments.sequence(full));
    segment = -1;
    shared.gate.request(failed -> {
      if (!failed && !stopped) {
        writeSummary(full, endPage, listed);
      }
    });
  }

  private void writeSummary(int full, int endPage, List<LogEntry> listed) {
    int pages = SegmentSummary.pagesFor(listed.size());
    Payload buffer = shared.pool.lease(pages * PAGE_BYTES);
    ByteBuffer into = buffer.view();
    Format.zero(into, pages);
    SegmentSummary.Use filling =
        new SegmentSummary.Use(shared.segments.sequence(full), shared.generation);
    SegmentSummary.encode(into, shared.diskId, filling, endPage, listed);
    count(WriteCause.LOG, buffer.lengthBytes());
    long offset = shared.segments.offsetBytes(full, shared.segments.segmentPages() - pages);
    shared.disk.write(
        offset,
        into,
        errno -> {
          buffer.release();
          if (errno != 0) {
            host.ioFailed("write", errno);
          } else if (!stopped) {
            closing.remove(shared.segments.sequence(full));
            shared.segments.close(full, shared.sequence.lsn());
            host.spaceChanged();
            host.summaryWritten();
          }
        });
  }
}
