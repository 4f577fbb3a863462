package io.ashlar.store;

import static io.ashlar.store.Format.PAGE_BYTES;

import io.ashlar.block.Payload;
import io.ashlar.block.PayloadPool;
import io.ashlar.env.Disk;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Where one stream of the log ends: its open segment, and what was written there. A full one is
 * closed with a summary, and the stream goes on in the next. Loop thread only.
 */
final class LogEnd {
  private static final byte[] ZEROS = new byte[PAGE_BYTES];

  /** Small ones take little space, and as much memory at the next start as others. */
  private static final int ENTRIES_A_LOOK = 1 << 16;

  /** What all streams of a disk share. */
  record Shared(
      Disk disk,
      PayloadPool pool,
      Segments segments,
      SyncGate gate,
      LogSequence sequence,
      long diskId,
      long generation) {}

  /** What a stream's end tells of. */
  interface Host {
    /**
     * Free segments are fewer now, one is closed and may be collected, or entries are many more.
     */
    void spaceChanged();

    /** {@link #isListed} may be true again. */
    void listed();

    void ioFailed(String operation, int errno);
  }

  private final Shared shared;
  private final Host host;

  private final List<LogEntry> entries = new ArrayList<>();
  private int segment = -1;

  /** Where the next batch goes. */
  private int page;

  /** Up to here all batches are in the log. */
  private int appliedPage;

  private int durablePage;

  /** Sequences of segments that have no summary yet. */
  private final TreeSet<Long> closing = new TreeSet<>();

  private boolean stopped;

  LogEnd(Shared shared, Host host) {
    this.shared = shared;
    this.host = host;
  }

  void stop() {
    stopped = true;
  }

  int segment() {
    return segment;
  }

  /** Position of what is applied in this stream, to be given back when it is durable. */
  long mark() {
    return segment < 0 ? 0 : shared.segments.sequence(segment) << Integer.SIZE | appliedPage;
  }

  void durable(long mark) {
    if (segment >= 0 && mark >>> Integer.SIZE == shared.segments.sequence(segment)) {
      durablePage = Math.max(durablePage, (int) mark);
    }
  }

  /**
   * Whether each full segment up to this sequence has its summary. Until then damage at the end of
   * one is taken for a write that was torn, whatever comes after it.
   */
  boolean isListed(long sequence) {
    return closing.isEmpty() || closing.first() > sequence;
  }

  /**
   * Sees to it that a batch of this size can be written at the end.
   *
   * @param floor free segments that are left to others
   * @return false if that needs a segment that this stream may not open now
   */
  boolean makeRoom(int entryCount, int payloadPages, SegmentReserve floor) {
    if (segment >= 0 && !fits(entryCount, payloadPages)) {
      close();
    }
    if (segment < 0) {
      if (shared.segments.freeCount() <= floor.segments(shared.segments)) {
        return false;
      }
      segment = shared.segments.open(shared.sequence.nextSegment());
      page = 0;
      appliedPage = 0;
      durablePage = 0;
      entries.clear();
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
    return page + BatchLayout.frontPages(entryCount, packedBytes) + payloadPages + summary
        <= shared.segments.segmentPages();
  }

  /**
   * Page in the segment of the first payload page of a batch of nodes that would be written now.
   */
  int firstPayloadPage(int entryCount) {
    return page + Format.pagesFor(entryCount);
  }

  /**
   * A buffer for a batch with its header and entries in place; the payload pages are the caller's
   * to fill, and so is what is packed behind the entries.
   */
  Payload header(List<LogEntry> batch, int packedBytes, int payloadPages, long lsn) {
    int headerPages = BatchLayout.frontPages(batch.size(), packedBytes);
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
    Payload buffer = shared.pool.lease(header.pages() * PAGE_BYTES);
    ByteBuffer into = Format.littleEndian(buffer.view());
    for (int i = 0; i < headerPages; i++) {
      into.put(i * PAGE_BYTES, ZEROS);
    }
    for (int i = 0; i < batch.size(); i++) {
      batch.get(i).encode(into, BatchHeader.entryOffset(i));
    }
    header.encode(into);
    return buffer;
  }

  /**
   * Writes a batch at the end; the next one goes behind it.
   *
   * @return its first page on the disk
   */
  int write(Payload buffer, List<LogEntry> batch, int headerPages, long lsn, Disk.Callback done) {
    int first = page;
    entries.add(LogEntry.batch(first, headerPages, lsn));
    entries.addAll(batch);
    long before = shared.sequence.entries();
    shared.sequence.wrote(batch.size());
    if (before / ENTRIES_A_LOOK != shared.sequence.entries() / ENTRIES_A_LOOK) {
      host.spaceChanged();
    }
    page += buffer.view().remaining() / PAGE_BYTES;
    shared.disk.write(shared.segments.offsetBytes(segment, first), buffer.view(), done);
    return shared.segments.place(segment, first);
  }

  /** The oldest batch that was not yet is in the log; it has so many pages. */
  void applied(int pages) {
    appliedPage += pages;
  }

  /**
   * The summary is trusted without looking at what it lists, so that must be durable before the
   * summary is written. The stream goes on in the next segment meanwhile.
   */
  private void close() {
    int full = segment;
    int endPage = page;
    List<LogEntry> listed = List.copyOf(entries);
    shared.segments.closing(full);
    closing.add(shared.segments.sequence(full));
    segment = -1;
    shared.gate.request(
        failed -> {
          if (!failed && !stopped) {
            writeSummary(full, endPage, listed);
          }
        });
  }

  private void writeSummary(int full, int endPage, List<LogEntry> listed) {
    int pages = SegmentSummary.pagesFor(listed.size());
    Payload buffer = shared.pool.lease(pages * PAGE_BYTES);
    ByteBuffer into = buffer.view();
    into.put(0, new byte[pages * PAGE_BYTES]);
    SegmentSummary.Filling filling =
        new SegmentSummary.Filling(shared.segments.sequence(full), shared.generation);
    SegmentSummary.encode(into, shared.diskId, filling, endPage, listed);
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
            host.listed();
          }
        });
  }
}
