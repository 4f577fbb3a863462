package io.ashlar.sim;

import io.ashlar.env.Disk;
import java.nio.ByteBuffer;

/**
 * A simulated disk without faults that reports each request and adds up its busy time. It keeps
 * only the nonzero start of each page, so it holds a dense store of zeros in little memory.
 */
public final class MeteredDisk implements Disk {
  /** Sees each request when it is issued. */
  public interface Meter {
    void read(long offset, int bytes, boolean blocking);

    void write(long offset, ByteBuffer from);

    void sync();
  }

  private static final int PAGE = 4096;
  private static final int CHUNK_PAGES = 256;
  private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(PAGE);

  private final long sizeBytes;
  private final Meter meter;
  private final byte[][][] chunks;
  private DiskProfile profile = DiskProfile.NVME;
  private SimEvents events;
  private ServiceQueue queue;
  private long busyNanos;

  public MeteredDisk(long sizeBytes, Meter meter) {
    this.sizeBytes = sizeBytes;
    this.meter = meter;
    this.chunks = new byte[(int) (sizeBytes / PAGE / CHUNK_PAGES) + 1][][];
  }

  /** A new process takes over; what the last one had in flight is lost with its events. */
  public void attach(SimEvents next, DiskProfile nextProfile) {
    events = next;
    profile = nextProfile;
    queue = new ServiceQueue();
  }

  public long busyNanos() {
    return busyNanos;
  }

  /** The busy time of one request. */
  public long nanosFor(boolean write, long bytes) {
    return profile.serviceNanos(write, bytes, true);
  }

  private void serve(long nanos, Runnable effect, Callback done) {
    busyNanos += nanos;
    events.after(
        queue.serve(events.now(), nanos) + profile.latencyNanos(),
        () -> {
          effect.run();
          done.done(0);
        });
  }

  private void load(long offset, ByteBuffer into) {
    for (int at = 0; at < into.remaining(); at += PAGE) {
      long page = (offset + at) / PAGE;
      byte[][] chunk = chunks[(int) (page / CHUNK_PAGES)];
      byte[] kept = chunk == null ? null : chunk[(int) (page % CHUNK_PAGES)];
      into.put(into.position() + at, ZEROS, 0, PAGE);
      if (kept != null) {
        into.put(into.position() + at, kept);
      }
    }
  }

  private void store(long offset, ByteBuffer from) {
    for (int at = 0; at < from.remaining(); at += PAGE) {
      long page = (offset + at) / PAGE;
      int index = (int) (page / CHUNK_PAGES);
      if (chunks[index] == null) {
        chunks[index] = new byte[CHUNK_PAGES][];
      }
      chunks[index][(int) (page % CHUNK_PAGES)] =
          nonzeroStart(from.slice(from.position() + at, PAGE));
    }
  }

  private static byte[] nonzeroStart(ByteBuffer page) {
    if (page.mismatch(ZEROS) < 0) {
      return null;
    }
    int end = PAGE;
    while (page.getLong(end - Long.BYTES) == 0) {
      end -= Long.BYTES;
    }
    byte[] start = new byte[end];
    page.get(0, start);
    return start;
  }

  @Override
  public void read(long offset, ByteBuffer into, Callback done) {
    meter.read(offset, into.remaining(), false);
    serve(nanosFor(false, into.remaining()), () -> load(offset, into), done);
  }

  @Override
  public void write(long offset, ByteBuffer from, Callback done) {
    meter.write(offset, from);
    serve(nanosFor(true, from.remaining()), () -> store(offset, from), done);
  }

  @Override
  public void sync(Callback done) {
    meter.sync();
    serve(profile.syncNanos(), () -> {}, done);
  }

  @Override
  public void readNow(long offset, ByteBuffer into) {
    meter.read(offset, into.remaining(), true);
    busyNanos += nanosFor(false, into.remaining());
    load(offset, into);
  }

  @Override
  public void writeNow(long offset, ByteBuffer from) {
    store(offset, from);
  }

  @Override
  public void syncNow() {}

  /** Frees the memory of the whole mebibytes in the range. */
  @Override
  public void discard(long offset, long length) {
    long chunkBytes = CHUNK_PAGES * PAGE;
    for (long i = Math.ceilDiv(offset, chunkBytes); i < (offset + length) / chunkBytes; i++) {
      chunks[(int) i] = null;
    }
  }

  @Override
  public void close() {}

  @Override
  public int alignment() {
    return PAGE;
  }

  @Override
  public long sizeBytes() {
    return sizeBytes;
  }
}
