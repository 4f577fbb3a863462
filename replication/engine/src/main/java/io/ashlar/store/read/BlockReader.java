package io.ashlar.store.read;

import static io.ashlar.store.format.Format.PAGE_BYTES;

import io.ashlar.block.Payload;
import io.ashlar.block.PayloadPool;
import io.ashlar.env.Disk;
import io.ashlar.store.format.Format;
import io.ashlar.store.map.Place;
import io.ashlar.store.segment.Segments;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;

/**
 * Reads blocks into one buffer in disk order, coalescing adjacent ones. Their segments are pinned
 * against reuse during the read. Single use; loop thread only.
 */
public final class BlockReader {
  /**
   * A run of at most so many blocks is joined with the next across one page, such as a batch
   * header. For longer runs, copying the blocks together would cost a fast disk more than another
   * read.
   */
  private static final int SHORT_RUN_BLOCKS = 4;

  /** Reading this many dead pages costs a hard disk or a cloud disk less than another request. */
  private static final int GAP_PAGES_MAX = 16;

  /** Bounds the buffer that such gaps take. */
  private static final int ALL_GAP_PAGES_MAX = 256;

  private final Disk disk;
  private final Segments segments;

  /** Each block's position in disk order, which the arrays below use; null if already in order. */
  private final int[] ranks;

  private final long[] places;
  private final int[] storedBytes;

  /** Page of the buffer in which each block begins. */
  private final int[] bufferPages;

  /** Whether each block is read together with the one before. */
  private final boolean[] joined;

  private final boolean[] unreadable;
  private final Payload bytes;
  private final Runnable done;

  private boolean gaps;
  private int outstanding;

  /**
   * @param places not empty
   * @param done called once; the caller then owns {@link #bytes}
   */
  public BlockReader(
      Disk disk,
      PayloadPool pool,
      Segments segments,
      long[] places,
      int[] storedBytes,
      Runnable done) {
    this(disk, pool, segments, places, storedBytes, 0, SHORT_RUN_BLOCKS, done);
  }

  /** A reader for a disk that is short of requests, which reads across every batch header. */
  static BlockReader acrossHeaders(
      Disk disk,
      PayloadPool pool,
      Segments segments,
      long[] places,
      int[] storedBytes,
      Runnable done) {
    return new BlockReader(disk, pool, segments, places, storedBytes, 0, Integer.MAX_VALUE, done);
  }

  /** A reader for blocks that lie among dead ones, which trades bytes for requests. */
  public static BlockReader acrossGaps(
      Disk disk,
      PayloadPool pool,
      Segments segments,
      long[] places,
      int[] storedBytes,
      Runnable done) {
    return new BlockReader(
        disk, pool, segments, places, storedBytes, ALL_GAP_PAGES_MAX, SHORT_RUN_BLOCKS, done);
  }

  private BlockReader(
      Disk disk,
      PayloadPool pool,
      Segments segments,
      long[] places,
      int[] storedBytes,
      int gapPages,
      int shortRunBlocks,
      Runnable done) {
    this.disk = disk;
    this.segments = segments;
    this.ranks = ranks(places);
    this.places = ranks == null ? places : new long[places.length];
    this.storedBytes = ranks == null ? storedBytes : new int[places.length];
    for (int i = 0; ranks != null && i < places.length; i++) {
      this.places[ranks[i]] = places[i];
      this.storedBytes[ranks[i]] = storedBytes[i];
    }
    this.done = done;
    this.unreadable = new boolean[places.length];
    this.bufferPages = new int[places.length];
    this.joined = new boolean[places.length];
    int run = 1;
    long gapPagesLeft = gapPages;
    for (int i = 1; i < places.length; i++) {
      long gap = page(i) - page(i - 1) - pages(i - 1); // -1 if packed blocks share a page
      joined[i] =
          gap >= -1
              && gap <= Math.clamp(gapPagesLeft, run <= shortRunBlocks ? 1 : 0, GAP_PAGES_MAX)
              && segments.segmentOf(page(i)) == segments.segmentOf(page(i - 1));
      gaps |= joined[i] && gap > 0;
      gapPagesLeft -= joined[i] && gap > 0 ? gap : 0;
      run = joined[i] && gap <= 0 ? run + 1 : 1;
      bufferPages[i] =
          joined[i]
              ? bufferPages[i - 1] + (int) (page(i) - page(i - 1))
              : bufferPages[i - 1] + pages(i - 1);
    }
    int last = places.length - 1;
    this.bytes = pool.lease((bufferPages[last] + pages(last)) * PAGE_BYTES);
  }

  private static int[] ranks(long[] places) {
    int ascending = 1;
    while (ascending < places.length
        && offset(places[ascending - 1]) <= offset(places[ascending])) {
      ascending++;
    }
    if (ascending == places.length) {
      return null;
    }
    Integer[] order = new Integer[places.length];
    Arrays.setAll(order, i -> i);
    Arrays.sort(order, Comparator.comparingLong(i -> offset(places[i])));
    int[] ranks = new int[places.length];
    for (int i = 0; i < order.length; i++) {
      ranks[order[i]] = i;
    }
    return ranks;
  }

  private static long offset(long place) {
    return Place.pageNumber(place) * PAGE_BYTES + Place.offsetBytes(place);
  }

  private int rank(int index) {
    return ranks == null ? index : ranks[index];
  }

  private long page(int index) {
    return Place.pageNumber(places[index]);
  }

  /** Pages that the block spans; one for a corrupt block without a payload. */
  private int pages(int index) {
    return Math.max(1, Format.pages(Place.offsetBytes(places[index]) + storedBytes[index]));
  }

  /** Whether {@link #bytes} has pages between the blocks, or has them in another order. */
  boolean hasGaps() {
    return gaps || ranks != null;
  }

  public void start() {
    outstanding = 1;
    int from = 0;
    for (int i = 1; i <= places.length; i++) {
      if (i == places.length || !joined[i]) {
        read(from, i);
        from = i;
      }
    }
    completed();
  }

  /** Reads a run of blocks that are adjacent on disk. */
  private void read(int from, int end) {
    outstanding++;
    long page = page(from);
    int count = bufferPages[end - 1] + pages(end - 1) - bufferPages[from];
    ByteBuffer into = bytes.view(bufferPages[from] * PAGE_BYTES, count * PAGE_BYTES);
    segments.pin(page);
    disk.read(
        page << Format.PAGE_SHIFT,
        into,
        errno -> {
          segments.unpin(page);
          if (errno != 0) {
            readFailed(from, end);
          }
          completed();
        });
  }

  /** Retries block by block, so that a bad sector costs only its own blocks. */
  private void readFailed(int from, int end) {
    if (end - from == 1) {
      unreadable[from] = true;
      return;
    }
    for (int i = from; i < end; i++) {
      read(i, i + 1);
    }
  }

  private void completed() {
    if (--outstanding == 0) {
      done.run();
    }
  }

  private int bufferOffset(int rank) {
    return bufferPages[rank] * PAGE_BYTES + Place.offsetBytes(places[rank]);
  }

  public Payload bytes() {
    return bytes;
  }

  /** Where in {@link #bytes} the block's bytes begin. */
  public int at(int index) {
    return bufferOffset(rank(index));
  }

  /** Whether every read completed without an I/O error. */
  public boolean allReadable() {
    for (boolean each : unreadable) {
      if (each) {
        return false;
      }
    }
    return true;
  }

  /** Whether the block was read and matches its checksum. */
  public boolean intact(int index, int crc) {
    int rank = rank(index);
    return !unreadable[rank]
        && Format.crc(bytes.view(), bufferOffset(rank), storedBytes[rank]) == crc;
  }
}
