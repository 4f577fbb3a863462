package io.ashlar.store.read;

import static io.ashlar.store.format.Format.PAGE_BYTES;

import io.ashlar.block.Payload;
import io.ashlar.block.PayloadPool;
import io.ashlar.env.Disk;
import io.ashlar.store.format.BatchHeader;
import io.ashlar.store.format.Format;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.format.SegmentSummary;
import io.ashlar.store.segment.PlacedEntry;
import io.ashlar.store.segment.Segments;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Lists the entries of a closed segment from its summary or, if that is corrupt, by following its
 * batch headers. Loop thread only.
 */
public final class SummaryReader {
  /** Called once, unless the reader is stopped first. */
  public interface Done {
    /**
     * @param exact false if the entries come from batch headers: they end at the first corrupt
     *     header, and may include a torn batch
     */
    void done(List<PlacedEntry> entries, boolean exact);
  }

  private final Disk disk;
  private final PayloadPool pool;
  private final Segments segments;
  private final long diskId;
  private boolean stopped;

  public SummaryReader(Disk disk, PayloadPool pool, Segments segments, long diskId) {
    this.disk = disk;
    this.pool = pool;
    this.segments = segments;
    this.diskId = diskId;
  }

  public void stop() {
    stopped = true;
  }

  public void read(int segment, Done done) {
    new Listing(segment, done).start();
  }

  private final class Listing {
    private final int segment;
    private final long sequence;
    private final Done done;
    private final int segmentPages = segments.segmentPages();
    private final List<LogEntry> entries = LogEntry.newList();

    Listing(int segment, Done done) {
      this.segment = segment;
      this.sequence = segments.sequence(segment);
      this.done = done;
    }

    void start() {
      readPages(segmentPages - 1, 1, this::readSummary);
    }

    private void readSummary(ByteBuffer lastPage) {
      SegmentSummary.Header header =
          lastPage == null ? null : SegmentSummary.header(lastPage, diskId, segmentPages);
      if (header == null || header.sequence() != segments.sequence(segment)) {
        readBatch(0);
        return;
      }
      readPages(
          segmentPages - header.pages(),
          header.pages(),
          pages -> {
            List<LogEntry> found = pages == null ? null : SegmentSummary.decode(pages, header);
            if (found == null) {
              readBatch(0);
            } else {
              done.done(PlacedEntry.place(found), true);
            }
          });
    }

    private void readBatch(int page) {
      if (segments.sequence(segment) != sequence) {
        done.done(List.of(), false); // freed meanwhile
        return;
      }
      readPages(
          page,
          1,
          head -> {
            BatchHeader header =
                head == null ? null : BatchHeader.decode(head, 0, diskId, page, segmentPages);
            if (header == null || header.sequence() != sequence) {
              finish();
            } else if (header.headerPages() == 1) {
              addBatch(header, head);
            } else {
              readPages(page, header.headerPages(), pages -> addBatch(header, pages));
            }
          });
    }

    private void addBatch(BatchHeader header, ByteBuffer pages) {
      if (pages == null || !header.checksumMatches(pages, 0)) {
        finish();
        return;
      }
      List<LogEntry> batch = new ArrayList<>();
      for (int i = 0; i < header.entryCount(); i++) {
        batch.add(LogEntry.decode(pages, BatchHeader.entryOffset(i)));
      }
      if (batch.contains(null)) {
        finish();
        return;
      }
      entries.add(LogEntry.batch(header.page(), header.headerPages(), header.lsn()));
      entries.addAll(batch);
      readBatch(header.page() + header.pages());
    }

    private void finish() {
      done.done(PlacedEntry.place(entries), false);
    }

    /** The pages are valid during the callback, and null if they cannot be read. */
    private void readPages(int first, int count, Consumer<ByteBuffer> then) {
      Payload buffer = pool.lease(count * PAGE_BYTES);
      disk.read(
          segments.offsetBytes(segment, first),
          buffer.view(),
          errno -> {
            if (!stopped) {
              then.accept(errno == 0 ? Format.littleEndian(buffer.view()) : null);
            }
            buffer.release();
          });
    }
  }
}
