package io.ashlar.store.checkpoint;

import io.ashlar.block.Payload;
import io.ashlar.block.PayloadPool;
import io.ashlar.env.Disk;
import io.ashlar.store.format.Format;
import io.ashlar.store.map.Place;
import io.ashlar.store.segment.Segments;
import java.util.function.Consumer;

/**
 * Extends the log over space that was appended to its disk. Zeroes the first and last page of each
 * new segment, which may hold batches from before the disk was restored at a smaller size, then
 * commits the segment count with a checkpoint. Invariant: no new segment is used before that
 * checkpoint is durable, so a crash leaves either the old or the new size. Loop thread only.
 */
public final class DiskGrowth {
  private final Disk disk;
  private final PayloadPool pool;
  private final Segments segments;
  private final Checkpointer checkpointer;
  private final Consumer<String> onFailure;
  private boolean stopped;

  public DiskGrowth(
      Disk disk,
      PayloadPool pool,
      Segments segments,
      Checkpointer checkpointer,
      Consumer<String> onFailure) {
    this.disk = disk;
    this.pool = pool;
    this.segments = segments;
    this.checkpointer = checkpointer;
    this.onFailure = onFailure;
  }

  public void stop() {
    stopped = true;
  }

  public long formattedBytes() {
    return Format.bytesFor(segments.count(), segments.segmentPages());
  }

  private int regionSegments() {
    return Format.segmentCountMax(segments.segmentPages());
  }

  /** The segments that the log can use on a disk of this size. */
  public int fitting(long diskBytes) {
    return Math.min(
        Format.segmentsIn(diskBytes, segments.segmentPages()), Place.REGIONS * regionSegments());
  }

  /** Grows to the disk's current size. One call at a time; never completes once stopped. */
  public void start(Runnable done) {
    int count = fitting(disk.sizeBytes());
    if (stopped) {
      return;
    }
    if (count > segments.count()) {
      wipeFrom(segments.count(), count, done);
    } else {
      done.run();
    }
  }

  private void wipeFrom(int segment, int count, Runnable done) {
    // The other regions complete a format. Wiping them would take hours on a hard disk.
    if (segment >= Math.min(count, regionSegments())) {
      checkpointer.growTo(count, done);
      return;
    }
    int lastPage = segments.segmentPages() - 1;
    zero(segment, 0, () -> zero(segment, lastPage, () -> wipeFrom(segment + 1, count, done)));
  }

  private void zero(int segment, int page, Runnable then) {
    Payload zeros = pool.lease(Format.PAGE_BYTES);
    zeros.view().put(0, new byte[Format.PAGE_BYTES]);
    disk.write(
        segments.offsetBytes(segment, page),
        zeros.view(),
        errno -> {
          zeros.release();
          if (errno != 0) {
            onFailure.accept("write to the added space failed with errno " + errno);
          } else if (!stopped) {
            then.run();
          }
        });
  }
}
