package io.ashlar.store.recovery;

import static io.ashlar.store.format.Format.PAGE_BYTES;

import io.ashlar.store.StoreOpenException;
import io.ashlar.store.format.BatchHeader;
import io.ashlar.store.format.BatchLayout;
import io.ashlar.store.format.EntryKind;
import io.ashlar.store.format.Format;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.format.Superblock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Scans an unclosed segment up to its first invalid batch, and tells a torn write from corruption.
 *
 * <p>Invariant: a batch is discarded as torn only if no tail mark or later batch covers it. A
 * corrupt payload costs one block. A corrupt header hides which blocks are affected, so the disk is
 * refused. Blocks the opening thread.
 */
public final class SegmentScanner {
  /** Covers three of the largest data batches, or one large checkpoint piece. */
  private static final int SHORT_SEARCH_PAGES = 1024;

  /**
   * The result of a scan.
   *
   * @param entries with batch marks, as in a summary; empty if the segment is unused
   * @param metas payloads of the META entries, in order
   */
  public record Scan(
      long sequence,
      long generation,
      int endPage,
      List<LogEntry> entries,
      List<ByteBuffer> metas) {}

  private final SegmentWindow window;
  private final long diskId;
  private final int segmentPages;
  private final int segment;
  private final long lowest;
  private final long highest;
  private final long checkpointLsn;

  private BatchHeader first;
  private int page;
  private final List<LogEntry> entries = LogEntry.newList();
  private final List<ByteBuffer> metas = new ArrayList<>();

  /**
   * @param lowest the lowest acceptable segment sequence
   * @param highest the highest acceptable segment sequence
   * @param checkpointLsn payloads up to this LSN are not verified
   */
  public SegmentScanner(
      SegmentWindow window,
      Superblock superblock,
      int segment,
      long lowest,
      long highest,
      long checkpointLsn) {
    this.window = window;
    this.diskId = superblock.identity().diskId();
    this.segmentPages = superblock.segmentPages();
    this.segment = segment;
    this.lowest = lowest;
    this.highest = highest;
    this.checkpointLsn = checkpointLsn;
  }

  public Scan scan() throws IOException {
    return scan(Map.of(), true);
  }

  /**
   * @param tailMarks by segment sequence, the page before which no batch is torn
   * @param expected whether the log would continue in this segment. Others need only a short
   *     search, since formatting leaves foreign data in them
   */
  Scan scan(Map<Long, Integer> tailMarks, boolean expected) throws IOException {
    BatchHeader header = headerAt(page);
    while (header != null
        && takeBatch(header, page < tailMarks.getOrDefault(header.sequence(), 0))) {
      page += header.pages();
      header = headerAt(page);
    }
    boolean unused = first == null && (!expected || startsWithOlderUse());
    if (header == null && durableBeyond(page, unused ? SHORT_SEARCH_PAGES : segmentPages)) {
      throw new StoreOpenException(
          "segment %s, page %s: the header of a durable batch is corrupt; the disk's"
              + " replicas must be rebuilt from other nodes",
          segment, page);
    }
    return first == null
        ? new Scan(0, 0, 0, List.of(), List.of())
        : new Scan(first.sequence(), first.generation(), page, entries, metas);
  }

  /**
   * Whether the segment still starts with a batch of an earlier use. It is then unused unless the
   * disk silently lost a write, so a short search suffices.
   */
  private boolean startsWithOlderUse() throws IOException {
    BatchHeader oldest = first == null ? anyHeaderAt(0) : null;
    return oldest != null && oldest.sequence() < lowest;
  }

  /** The header at this page if it is valid and of the current use, otherwise null. */
  private BatchHeader headerAt(int at) throws IOException {
    BatchHeader header = anyHeaderAt(at);
    return header == null
            || header.sequence() < lowest
            || header.sequence() > highest
            || (first != null && !header.sameSegmentAs(first))
        ? null
        : header;
  }

  /** The header at this page if it is valid, otherwise null. */
  private BatchHeader anyHeaderAt(int at) throws IOException {
    ByteBuffer head = window.at(segment, at, 1);
    BatchHeader header =
        head == null ? null : BatchHeader.decode(head, 0, diskId, at, segmentPages);
    if (header == null) {
      return null;
    }
    ByteBuffer pages = window.at(segment, at, header.headerPages());
    return pages != null && header.checksumMatches(pages, 0) ? header : null;
  }

  /** Accepts a batch if its payloads are intact or it is known to have been complete. */
  private boolean takeBatch(BatchHeader header, boolean marked) throws IOException {
    ByteBuffer pages = window.at(segment, page, header.pages());
    if (pages == null) {
      return false;
    }
    List<LogEntry> found = new ArrayList<>();
    List<ByteBuffer> foundMetas = new ArrayList<>();
    boolean intact = read(header, pages, found, foundMetas);
    if (found.size() < header.entryCount()) {
      throw new StoreOpenException(
          "segment %s, page %s: unknown log entry type; run the release that last wrote"
              + " this disk",
          segment, page);
    }
    if (!intact && !marked) {
      BatchHeader before = first;
      first = header;
      boolean corrupt = durableBeyond(page, segmentPages);
      first = before;
      if (!corrupt) {
        return false;
      }
    }
    first = first == null ? header : first;
    entries.add(LogEntry.batch(page, header.headerPages(), header.lsn()));
    entries.addAll(found);
    metas.addAll(foundMetas);
    return true;
  }

  /** False if a payload fails its check. */
  private boolean read(
      BatchHeader header, ByteBuffer pages, List<LogEntry> found, List<ByteBuffer> metas) {
    for (int i = 0; i < header.entryCount(); i++) {
      LogEntry entry = LogEntry.decode(pages, BatchHeader.entryOffset(i));
      if (entry == null) {
        return true;
      }
      found.add(entry);
    }
    BatchLayout layout = BatchLayout.of(found);
    if (layout.packedBytes() != header.packedBytes()) {
      return false;
    }
    boolean intact = true;
    for (int i = 0; i < found.size(); i++) {
      LogEntry entry = found.get(i);
      if (entry.kind().hasPayload()) {
        intact &= intact(header, entry, pages, layout.at(i));
        if (entry.kind() == EntryKind.META) {
          metas.add(copy(pages, layout.at(i), entry.storedBytes()));
        }
      }
    }
    return intact;
  }

  private boolean intact(BatchHeader header, LogEntry entry, ByteBuffer pages, int at) {
    return header.lsn() <= checkpointLsn
        || entry.kind() == EntryKind.BAD
        || (at + entry.storedBytes() <= pages.limit()
            && Format.crc(pages, at, entry.storedBytes()) == entry.crc());
  }

  private static ByteBuffer copy(ByteBuffer from, int at, int length) {
    return ByteBuffer.allocate(length).put(from.slice(at, length)).flip();
  }

  /** Whether a later batch before {@code end} records this page as durable. */
  private boolean durableBeyond(int broken, int end) throws IOException {
    if (broken == 0 && first == null && isZero(0)) {
      return false;
    }
    int until = Math.min(end, segmentPages);
    for (int at = broken + 1; at < until; at++) {
      BatchHeader later = headerAt(at);
      if (later != null && later.durablePage() > broken) {
        return true;
      }
      if (later != null) {
        until = segmentPages; // the segment is in use after all
      }
    }
    return false;
  }

  private boolean isZero(int at) throws IOException {
    return Format.isZero(window.at(segment, at, 1), 0, PAGE_BYTES);
  }
}
