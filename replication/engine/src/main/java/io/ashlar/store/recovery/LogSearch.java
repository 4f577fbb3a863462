package io.ashlar.store.recovery;

import io.ashlar.store.StoreOpenException;
import io.ashlar.store.checkpoint.CheckpointRecord;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.format.SegmentSummary;
import io.ashlar.store.format.Superblock;
import io.ashlar.store.log.TailMarks;
import io.ashlar.store.segment.Segments;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Finds the segments that were written after a checkpoint, and refuses a log whose acknowledged end
 * is missing. It writes nothing. Blocks the opening thread.
 */
final class LogSearch {
  /**
   * The search ends after this many unused segments in a row. Segments are opened in free-list
   * order, and a crash can leave one per stream without a complete batch.
   */
  private static final int UNUSED_SEGMENTS_MAX = 8;

  /**
   * A segment that was written to after the checkpoint.
   *
   * @param scan null if the entries come from the segment's summary
   */
  record LogSegment(
      int segment,
      long sequence,
      long generation,
      List<LogEntry> entries,
      SegmentScanner.Scan scan) {}

  private final SegmentWindow window;
  private final Superblock superblock;
  private final CheckpointRecord record;
  private final Segments segments;
  private final TailMarks tailMarks;

  LogSearch(
      SegmentWindow window,
      Superblock superblock,
      CheckpointRecord record,
      Segments segments,
      TailMarks tailMarks) {
    this.window = window;
    this.superblock = superblock;
    this.record = record;
    this.segments = segments;
    this.tailMarks = tailMarks;
  }

  List<LogSegment> find() throws IOException {
    List<LogSegment> all = scanCandidates();
    List<LogSegment> found = all.stream().filter(one -> !isOrphan(one, all)).toList();
    checkSequences(found);
    checkTail(found);
    return found;
  }

  private List<LogSegment> scanCandidates() throws IOException {
    List<LogSegment> found = new ArrayList<>();
    for (int segment = 0; segment < segments.count(); segment++) {
      if (record.segments().states()[segment] == CheckpointRecord.OPEN) {
        long mine = record.segments().sequences()[segment];
        add(found, readSegment(segment, mine, mine, true));
      }
    }
    int untouched = 0;
    for (int segment : record.segments().free()) {
      if (untouched == UNUSED_SEGMENTS_MAX) {
        break;
      }
      boolean added =
          add(
              found,
              readSegment(segment, record.lastSegment() + 1, Long.MAX_VALUE, untouched == 0));
      untouched = added ? 0 : untouched + 1;
    }
    return found;
  }

  private static boolean add(List<LogSegment> all, LogSegment found) {
    return found != null && all.add(found);
  }

  /**
   * Detects an orphan. A power loss can keep a segment but lose so many before it that the next
   * recovery stops short of it and reuses its sequence. It is then not part of the log.
   */
  private static boolean isOrphan(LogSegment one, List<LogSegment> all) {
    return all.stream()
        .anyMatch(other -> other.generation > one.generation && other.sequence <= one.sequence);
  }

  /** The segment's entries if its sequence is within the bounds, otherwise null. */
  private LogSegment readSegment(int segment, long lowest, long highest, boolean expected)
      throws IOException {
    LogSegment closed = readSummary(segment);
    if (closed != null && closed.sequence >= lowest && closed.sequence <= highest) {
      return closed;
    }
    SegmentScanner scanner =
        new SegmentScanner(window, superblock, segment, lowest, highest, record.lsn());
    SegmentScanner.Scan scan = scanner.scan(tailMarks.endPages(), expected);
    return scan.entries().isEmpty()
        ? null
        : new LogSegment(segment, scan.sequence(), scan.generation(), scan.entries(), scan);
  }

  /** Reads the segment's summary; null if it is missing or corrupt. */
  private LogSegment readSummary(int segment) throws IOException {
    int pages = segments.segmentPages();
    long diskId = superblock.identity().diskId();
    ByteBuffer last = window.readExactly(segment, pages - 1, 1);
    SegmentSummary.Header header = SegmentSummary.header(last, diskId, pages);
    if (header == null) {
      return null;
    }
    ByteBuffer summary = window.readExactly(segment, pages - header.pages(), header.pages());
    List<LogEntry> entries = SegmentSummary.decode(summary, header);
    return entries == null
        ? null
        : new LogSegment(segment, header.sequence(), header.generation(), entries, null);
  }

  private static void checkSequences(List<LogSegment> found) throws StoreOpenException {
    List<LogSegment> sorted = new ArrayList<>(found);
    sorted.sort(Comparator.comparingLong(LogSegment::sequence));
    for (int i = 1; i < sorted.size(); i++) {
      if (sorted.get(i).sequence == sorted.get(i - 1).sequence) {
        throw new StoreOpenException(
            "segments %s and %s both have sequence %s, so another program has written to"
                + " the disk; check that no other machine shares it",
            sorted.get(i - 1).segment, sorted.get(i).segment, sorted.get(i).sequence);
      }
    }
  }

  /** A corrupt header ends a scan early, and hides which acknowledged writes are lost. */
  private void checkTail(List<LogSegment> found) throws StoreOpenException {
    for (Map.Entry<Long, Integer> mark : tailMarks.endPages().entrySet()) {
      long marked = mark.getKey();
      boolean reached =
          found.stream()
              .filter(one -> one.sequence == marked)
              .anyMatch(one -> one.scan == null || one.scan.endPage() >= mark.getValue());
      if (!reached && needsReplay(marked)) {
        throw new StoreOpenException(
            "acknowledged writes are missing from the end of the log (segment sequence %s). If the"
                + " disk was unplugged, reboot the node to recover as from a power loss; otherwise"
                + " the disk's replicas must be rebuilt from other nodes",
            marked);
      }
    }
  }

  private boolean needsReplay(long segmentSequence) {
    CheckpointRecord.SegmentTable table = record.segments();
    return segmentSequence > record.lastSegment()
        || IntStream.range(0, segments.count())
            .anyMatch(i ->
                table.states()[i] == CheckpointRecord.OPEN
                    && table.sequences()[i] == segmentSequence);
  }
}
