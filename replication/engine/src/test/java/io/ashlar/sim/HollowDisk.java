package io.ashlar.sim;

import io.ashlar.disk.FileDisk;
import io.ashlar.env.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;

/**
 * A simulated disk of terabytes, which counts its requests and keeps only pages that are not zero,
 * in a temporary file. It has no faults, and blocking calls add to {@link #blockedNanos}.
 */
public final class HollowDisk implements Disk {
  private static final int PAGE = 4096;
  private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(PAGE);

  private final long sizeBytes;
  private final DiskProfile profile;
  private final FileChannel file;
  private final Map<Long, Long> positions = new HashMap<>();
  private SimEvents events;
  private ServiceQueue queue;
  private long fileEnd;
  private long head;

  public long reads;
  public long writes;
  public long writtenBytes;
  public long blockedNanos;

  public HollowDisk(long sizeBytes, DiskProfile profile) throws IOException {
    this.sizeBytes = sizeBytes;
    this.profile = profile;
    this.file =
        FileChannel.open(
            Files.createTempFile("hollow", ".disk"),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
  }

  /** A new process takes over; what the last one had in flight is lost with its events. */
  public void attach(SimEvents next) {
    events = next;
    queue = new ServiceQueue();
  }

  public void resetCounts() {
    reads = 0;
    writes = 0;
    writtenBytes = 0;
    blockedNanos = 0;
  }

  private long count(boolean write, long offset, int bytes) {
    reads += write ? 0 : 1;
    writes += write ? 1 : 0;
    writtenBytes += write ? bytes : 0;
    boolean seeks = offset != head;
    head = offset + bytes;
    return profile.serviceNanos(write, bytes, seeks);
  }

  private void transfer(boolean write, long offset, ByteBuffer bytes) {
    try {
      for (int at = 0; at < bytes.remaining(); at += PAGE) {
        ByteBuffer page = bytes.slice(bytes.position() + at, PAGE);
        long number = (offset + at) / PAGE;
        if (write && page.equals(ZEROS)) {
          positions.remove(number);
        } else if (write) {
          positions.put(number, fileEnd);
          fileEnd += file.write(page, fileEnd);
        } else if (positions.containsKey(number)) {
          file.read(page, positions.get(number));
        } else {
          page.put(0, ZEROS, 0, PAGE);
        }
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private void later(long serviceNanos, Runnable effect, Callback done) {
    events.after(
        queue.serve(events.now(), serviceNanos) + profile.latencyNanos(),
        () -> {
          effect.run();
          done.done(0);
        });
  }

  @Override
  public long sizeBytes() {
    return sizeBytes;
  }

  @Override
  public int alignment() {
    return PAGE;
  }

  @Override
  public void read(long offset, ByteBuffer into, Callback done) {
    later(count(false, offset, into.remaining()), () -> transfer(false, offset, into), done);
  }

  @Override
  public void write(long offset, ByteBuffer from, Callback done) {
    later(count(true, offset, from.remaining()), () -> transfer(true, offset, from), done);
  }

  @Override
  public void sync(Callback done) {
    later(profile.syncNanos(), () -> {}, done);
  }

  @Override
  public void readNow(long offset, ByteBuffer into) {
    var _ = beginNow(new long[] {offset}, new ByteBuffer[] {into});
  }

  /** Latencies overlap as far as a real disk's threads let them. */
  @Override
  public Reading beginNow(long[] offsets, ByteBuffer[] into) {
    blockedNanos += Math.ceilDiv(offsets.length, FileDisk.REPLAY_THREADS) * profile.latencyNanos();
    for (int i = 0; i < offsets.length; i++) {
      blockedNanos += count(false, offsets[i], into[i].remaining());
      transfer(false, offsets[i], into[i]);
    }
    return () -> new int[offsets.length];
  }

  @Override
  public void writeNow(long offset, ByteBuffer from) {
    blockedNanos += count(true, offset, from.remaining()) + profile.latencyNanos();
    transfer(true, offset, from);
  }

  @Override
  public void syncNow() {
    blockedNanos += profile.syncNanos();
  }

  @Override
  public void discard(long offsetBytes, long lengthBytes) {}

  /** Deletes the content. */
  @Override
  public void close() {
    try {
      file.close();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
