package io.ashlar.store.gc;

import static io.ashlar.store.format.Format.PAGE_BYTES;

import io.ashlar.block.Payload;
import io.ashlar.block.PayloadPool;
import io.ashlar.env.Disk;
import io.ashlar.store.format.Format;
import io.ashlar.store.log.LogSequence;
import io.ashlar.store.segment.Segments;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Carries the marks of dead blocks across a graceful restart, in the last free segment. The content
 * of free space is undefined, so no release depends on it, and any failure only costs index reads.
 * A mark stays true for as long as its segment keeps its sequence. Loop thread only.
 *
 * <pre>
 * piece   0  4 crc32c of the rest   4  4 length   8  8 disk id ^ MAGIC   16  8 durable LSN
 * row     0  4 segment              4  8 its sequence   12 .. {@link Segments#saveDeadMarks}
 * </pre>
 */
public final class DeadBlockHints {
  private static final long MAGIC = 0x53544e4948444145L;
  private static final int HEAD_BYTES = 24;
  private static final int ROW_HEAD_BYTES = 12;
  private static final int PIECE_PAGES_MAX = 256;

  /** Recovery recognizes an unused segment by its first page. */
  private static final int FIRST_PAGE = 1;

  private final Disk disk;
  private final PayloadPool pool;
  private final Segments segments;
  private final LogSequence sequence;
  private final long diskId;
  private final int piecePages;

  /** Half a segment, which delays a stop by a quarter of a second on a cloud disk. */
  private final int endPage;

  private boolean stopped;

  public DeadBlockHints(
      Disk disk, PayloadPool pool, Segments segments, LogSequence sequence, long diskId) {
    this.disk = disk;
    this.pool = pool;
    this.segments = segments;
    this.sequence = sequence;
    this.diskId = diskId;
    this.piecePages = Math.min(PIECE_PAGES_MAX, segments.segmentPages() / 2);
    this.endPage = FIRST_PAGE + segments.segmentPages() / 2;
  }

  public void stop() {
    stopped = true;
  }

  /**
   * Saves the marks, those of the likeliest victims first.
   *
   * @param sync makes the log durable, and passes on whether it has failed
   * @param done also runs after a failure, possibly inside the call
   */
  public void save(Consumer<Consumer<Boolean>> sync, Runnable done) {
    Deque<Integer> left =
        new ArrayDeque<>(
            IntStream.range(0, segments.count())
                .filter(this::isWorthSaving)
                .boxed()
                .sorted(Comparator.comparingInt(segments::liveUnits))
                .toList());
    if (stopped || left.isEmpty() || segments.freeCount() == 0) {
      done.run();
      return;
    }
    int target = segments.free().getLast();
    segments.beginScratch(target);
    new Saving(target, left, sync, done).next(FIRST_PAGE);
  }

  private boolean isWorthSaving(int segment) {
    return segments.state(segment) == Segments.State.CLOSED
        && segments.liveUnits(segment) > 0
        && segments.hasDeadMarks(segment);
  }

  private final class Saving {
    private final int target;
    private final Deque<Integer> left;
    private final Consumer<Consumer<Boolean>> sync;
    private final Runnable done;

    Saving(int target, Deque<Integer> left, Consumer<Consumer<Boolean>> sync, Runnable done) {
      this.target = target;
      this.left = left;
      this.sync = sync;
      this.done = done;
    }

    /** A power loss must not revive a block that a piece lists, so the log is synced before it. */
    void next(int page) {
      if (stopped || left.isEmpty() || page + piecePages > endPage) {
        end();
        return;
      }
      Payload piece = encode(left, sequence.lsn());
      sync.accept(failed -> {
        if (failed || stopped) {
          piece.release();
          end();
        } else {
          write(page, piece);
        }
      });
    }

    private void write(int page, Payload piece) {
      int length = Format.littleEndian(piece.view()).getInt(4);
      disk.write(
          segments.offsetBytes(target, page),
          piece.view(0, Format.pages(length) * PAGE_BYTES),
          errno -> {
            piece.release();
            if (errno == 0) {
              next(page + piecePages);
            } else {
              end();
            }
          });
    }

    private void end() {
      segments.endScratch();
      done.run();
    }
  }

  private Payload encode(Deque<Integer> left, long lsn) {
    Payload piece = pool.lease(piecePages * PAGE_BYTES);
    Format.zero(piece.view(), piecePages);
    ByteBuffer bytes = Format.littleEndian(piece.view()).position(HEAD_BYTES);
    while (!left.isEmpty() && bytes.remaining() >= ROW_HEAD_BYTES + segments.deadMarkBytesMax()) {
      int segment = left.remove();
      bytes.putInt(segment).putLong(segments.sequence(segment));
      segments.saveDeadMarks(segment, bytes);
    }
    int length = bytes.position();
    bytes.position(0).putInt(4, length).putLong(8, diskId ^ MAGIC).putLong(16, lsn);
    bytes.putInt(0, Format.crc(bytes, 4, length - 4));
    return piece;
  }

  /** Adds the saved marks, if there are any. Call before the log or a discard reaches them. */
  public void load(Runnable done) {
    List<Integer> free = segments.free();
    if (free.isEmpty() || free.size() == segments.count()) {
      done.run();
    } else {
      load(free.getLast(), FIRST_PAGE, sequence.lsn(), done);
    }
  }

  private void load(int source, int page, long recoveredLsn, Runnable done) {
    Payload piece = pool.lease(piecePages * PAGE_BYTES);
    disk.read(
        segments.offsetBytes(source, page),
        piece.view(),
        errno -> {
          boolean valid =
              !stopped && errno == 0 && decode(Format.littleEndian(piece.view()), recoveredLsn);
          piece.release();
          if (valid && page + 2 * piecePages <= endPage) {
            load(source, page + piecePages, recoveredLsn, done);
          } else if (!stopped) {
            done.run();
          }
        });
  }

  /** Returns false for foreign content, and for hints from beyond the end of the log. */
  private boolean decode(ByteBuffer bytes, long recoveredLsn) {
    int length = bytes.getInt(4);
    if (bytes.getLong(8) != (diskId ^ MAGIC)
        || length < HEAD_BYTES
        || length > bytes.limit()
        || bytes.getInt(0) != Format.crc(bytes, 4, length - 4)
        || bytes.getLong(16) > recoveredLsn) {
      return false;
    }
    bytes.position(HEAD_BYTES).limit(length);
    while (bytes.hasRemaining()) {
      segments.restoreDeadMarks(bytes.getInt(), bytes.getLong(), bytes);
    }
    return true;
  }
}
