package io.ashlar.store.cache;

import static io.ashlar.model.Invariants.check;

import io.ashlar.block.PayloadPool;
import io.ashlar.env.Disk;
import io.ashlar.env.Roster;
import io.ashlar.env.Timers;
import io.ashlar.store.ReplicaStore.Callback;
import io.ashlar.store.cache.WriteBackBuffer.Entry;
import io.ashlar.store.cache.WriteBackBuffer.Unflushed;
import io.ashlar.store.format.Format;
import io.ashlar.store.format.Superblock;
import io.ashlar.store.format.SuperblockPair;
import io.ashlar.store.log.TailMarks;
import io.ashlar.store.schedule.DiskScheduler;
import io.ashlar.store.schedule.MonitoredDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * A write-back cache: acknowledges small writes from shared memory ({@link WriteBackBuffer}) and
 * flushes them in coalesced runs. Invariant, as for any {@link Disk}: an acknowledged write
 * survives a process crash, and survives power loss once synced. Loop thread only, after opening.
 */
public final class WriteBackDisk implements Disk {
  /** Copying a larger write costs as much latency as it saves. */
  private static final int BUFFERED_BYTES_MAX = 64 << 10;

  /** Buffered bytes that trigger a flush. */
  private static final int DUE_BYTES = 128 << 10;

  /** The delay before a flush, unless one is running. */
  private static final long DUE_NANOS = 2_000_000;

  /**
   * With two runs in flight a commit need not wait for its neighbour's; more would not coalesce.
   */
  private static final int EARLY_RUNS_MAX = 2;

  /** A callback that waits until all earlier buffered writes are on disk. */
  private record Waiting(long upTo, Callback next) {}

  private final MonitoredDisk disk;
  private final WriteBackBuffer buffer;
  private final Timers timers;
  private final ArrayDeque<Entry> unsubmitted = new ArrayDeque<>();

  /** Buffered writes by disk offset. They never overlap. */
  private final TreeMap<Long, Entry> buffered = new TreeMap<>();

  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
  private int unsubmittedBytes;

  /** Runs in flight. */
  private int flushing;

  /** Those among them that a sync must follow. */
  private int flushingVolatile;

  /** Completed disk writes. Starts at 1, because earlier processes' writes may be unsynced. */
  private long completed = 1;

  private long synced;

  /** The write count that the running sync covers, or -1. */
  private long syncing = -1;

  /** Waiters for the running sync. */
  private List<Callback> awaitSync = new ArrayList<>();

  private List<Callback> awaitNext = new ArrayList<>();

  private boolean timed;
  private int failure;
  private boolean closed;

  private WriteBackDisk(Disk disk, WriteBackBuffer buffer, Timers timers) {
    this.disk = new MonitoredDisk(disk, timers);
    this.buffer = buffer;
    this.timers = timers;
  }

  /** The id of the disk that has unflushed writes in this memory, if any. */
  public static OptionalLong leftBy(ByteBuffer memory) {
    WriteBackBuffer buffer = new WriteBackBuffer(memory);
    return buffer.unflushed().isEmpty() ? OptionalLong.empty() : OptionalLong.of(buffer.diskId());
  }

  /**
   * Call before {@link #open}. A disk that the roster does not trust may have lost its cache, and
   * its replicas are unclean anyway, so a torn tail must not refuse it.
   */
  public static void dropUntrustedMarks(ByteBuffer memory, Roster.Known roster) {
    WriteBackBuffer buffer = new WriteBackBuffer(memory);
    if (!roster.trusts(buffer.diskId())) {
      buffer.tailMarks().clear();
    }
  }

  /** The id of the disk that last used this memory, if any. */
  public static OptionalLong lastUsedBy(ByteBuffer memory) {
    WriteBackBuffer buffer = new WriteBackBuffer(memory);
    return buffer.isBlank() ? OptionalLong.empty() : OptionalLong.of(buffer.diskId());
  }

  /**
   * Replays the previous process's buffered writes if they belong to this disk. Blocking. Takes
   * ownership of the memory.
   *
   * @param memory whole pages, initially zero, that last until the machine loses power
   * @throws IOException if the disk cannot be read or written
   */
  public static WriteBackDisk open(Disk disk, ByteBuffer memory, PayloadPool pool, Timers timers)
      throws IOException {
    WriteBackBuffer buffer = new WriteBackBuffer(memory);
    SuperblockPair superblocks = SuperblockPair.read(disk, pool);
    long diskId = superblocks.current().identity().diskId();
    if (buffer.belongsTo(diskId, superblocks.checksum())) {
      for (Unflushed left : buffer.unflushed()) {
        disk.writeNow(left.offsetBytes(), left.bytes());
      }
    }
    buffer.reset(diskId, superblocks.checksum());
    return new WriteBackDisk(disk, buffer, timers);
  }

  public DiskScheduler newScheduler() {
    return new DiskScheduler(this, disk, timers);
  }

  public TailMarks tailMarks() {
    return buffer.tailMarks();
  }

  @Override
  public long sizeBytes() {
    return disk.sizeBytes();
  }

  @Override
  public int alignment() {
    return disk.alignment();
  }

  // ---- requests

  @Override
  public void write(long offsetBytes, ByteBuffer from, Callback done) {
    if (failure != 0) {
      completeLater(done);
    } else if (offsetBytes < Format.DATA_OFFSET) {
      noteSuperblock(from);
      writeThrough(offsetBytes, from, done);
    } else if (overlaps(offsetBytes, from.remaining())) {
      afterFlush(errno -> write(offsetBytes, from, done));
    } else if (from.remaining() > BUFFERED_BYTES_MAX || !tryBuffer(offsetBytes, from)) {
      writeThrough(offsetBytes, from, done);
    } else {
      completeLater(done);
      scheduleFlush();
    }
  }

  private void writeThrough(long offsetBytes, ByteBuffer from, Callback done) {
    disk.write(offsetBytes, from, counted(done));
  }

  /** The next sync must cover this request. */
  private Callback counted(Callback done) {
    return errno -> {
      completed++;
      done.done(errno);
    };
  }

  private boolean tryBuffer(long offsetBytes, ByteBuffer from) {
    Entry one = buffer.add(offsetBytes, from);
    if (one == null) {
      return false;
    }
    buffered.put(offsetBytes, one);
    unsubmitted.add(one);
    unsubmittedBytes += one.lengthBytes;

    return true;
  }

  /** Serves a read from the buffer if one write covers it; flushes first on a partial overlap. */
  @Override
  public void read(long offsetBytes, ByteBuffer into, Callback done) {
    if (!overlaps(offsetBytes, into.remaining())) {
      disk.read(offsetBytes, into, done);
      return;
    }
    Map.Entry<Long, Entry> before = buffered.floorEntry(offsetBytes);
    if (before != null && before.getValue().endBytes() >= offsetBytes + into.remaining()) {
      buffer.copy(before.getValue(), offsetBytes, into);
      timers.after(0, () -> finish(done, 0));
    } else if (failure != 0) {
      completeLater(done);
    } else {
      afterFlush(errno -> read(offsetBytes, into, done));
    }
  }

  private boolean overlaps(long offsetBytes, long lengthBytes) {
    if (buffered.isEmpty()) {
      return false;
    }
    Map.Entry<Long, Entry> last = buffered.lowerEntry(offsetBytes + lengthBytes);
    return last != null && last.getValue().endBytes() > offsetBytes;
  }

  @Override
  public boolean writesInPlace(ByteBuffer buffer) {
    return disk.writesInPlace(buffer);
  }

  @Override
  public void writeVectored(long offsetBytes, ByteBuffer[] parts, Callback done) {
    if (failure != 0) {
      completeLater(done);
    } else if (overlaps(offsetBytes, Disk.lengthOf(parts))) {
      afterFlush(errno -> writeVectored(offsetBytes, parts, done));
    } else {
      disk.writeVectored(offsetBytes, parts, counted(done));
    }
  }

  @Override
  public void sync(Callback done) {
    if (buffer.isEmpty() && failure == 0) {
      syncDisk(done);
    } else {
      flush(true);
      afterFlush(errno -> {
        if (errno == 0) {
          syncDisk(done);
        } else {
          done.done(errno);
        }
      });
    }
  }

  @Override
  public void expectSync() {
    if (flushing < EARLY_RUNS_MAX && isClean()) {
      flush(true);
    }
  }

  /** Whether a durable write would leave nothing to sync. */
  private boolean isClean() {
    return synced == completed && flushingVolatile == 0;
  }

  /** Skips a redundant sync, or joins a running one that covers all writes. */
  private void syncDisk(Callback done) {
    if (synced == completed) {
      completeLater(done);
    } else if (syncing == completed) {
      awaitSync.add(done);
    } else if (syncing >= 0) {
      awaitNext.add(done);
    } else {
      syncing = completed;
      awaitSync.add(done);
      disk.sync(this::synced);
    }
  }

  private void synced(int errno) {
    if (errno == 0) {
      synced = syncing;
    } else {
      failure = errno;
    }
    syncing = -1;
    List<Callback> covered = awaitSync;
    List<Callback> others = awaitNext;
    awaitSync = new ArrayList<>();
    awaitNext = new ArrayList<>();
    covered.forEach(each -> finish(each, errno));
    for (Callback each : others) {
      if (failure == 0 && !closed) {
        syncDisk(each);
      } else {
        finish(each, failure);
      }
    }
  }

  private void completeLater(Callback done) {
    timers.after(0, () -> finish(done, failure));
  }

  private void finish(Callback done, int errno) {
    if (!closed) {
      done.done(errno);
    }
  }

  // ---- flushing

  /** Calls back when all writes buffered so far are on disk, or the disk has failed. */
  private void afterFlush(Callback next) {
    if (failure != 0) {
      timers.after(0, () -> finish(next, failure));
      return;
    }
    waiting.add(new Waiting(buffer.next(), next));
    flush(false);
  }

  private void scheduleFlush() {
    if (unsubmittedBytes >= DUE_BYTES) {
      flush(false);
    } else {
      flushSoon();
    }
  }

  /** Behind a running flush the writes keep coalescing, which saves a slow disk requests. */
  private void flushSoon() {
    if (!timed) {
      timed = true;
      timers.after(
          DUE_NANOS,
          () -> {
            timed = false;
            if (flushing == 0) {
              flush(false);
            }
          });
    }
  }

  /**
   * @param forSync a single run on a clean disk is then written durably, which saves the sync
   */
  private void flush(boolean forSync) {
    while (!unsubmitted.isEmpty() && !closed && failure == 0) {
      List<Entry> run = new ArrayList<>(List.of(unsubmitted.poll()));
      while (!unsubmitted.isEmpty() && run.getLast().isFollowedBy(unsubmitted.peek())) {
        run.add(unsubmitted.poll());
      }
      long offsetBytes = run.getFirst().offsetBytes;
      flushing++;
      if (forSync && unsubmitted.isEmpty() && isClean()) {
        disk.writeSynced(offsetBytes, buffer.bytes(run), errno -> writtenSynced(run, errno));
      } else {
        flushingVolatile++;
        disk.write(
            offsetBytes,
            buffer.bytes(run),
            errno -> {
              flushingVolatile--;
              written(run, errno);
            });
      }
    }
    unsubmittedBytes = 0;
  }

  /** A synchronous write leaves the disk fully synced only if it was before. */
  private void writtenSynced(List<Entry> run, int errno) {
    if (errno == 0 && synced == completed) {
      synced++;
    }
    written(run, errno);
  }

  private void written(List<Entry> run, int errno) {
    if (--flushing == 0 && !unsubmitted.isEmpty()) {
      flushSoon();
    }
    if (errno != 0) {
      failure = errno;
    } else {
      completed++;
      for (Entry one : run) {
        buffered.remove(one.offsetBytes);
        buffer.done(one);
      }
    }
    while (!closed
        && !waiting.isEmpty()
        && (failure != 0 || buffer.oldest() >= waiting.peek().upTo())) {
      waiting.poll().next().done(failure);
    }
  }

  // ---- blocking I/O

  @Override
  public void readNow(long offsetBytes, ByteBuffer into) throws IOException {
    disk.readNow(offsetBytes, into.duplicate());
    overlayBuffered(offsetBytes, into);
  }

  @Override
  public Reading beginNow(long[] offsetsBytes, ByteBuffer[] into) {
    ByteBuffer[] same = Arrays.stream(into).map(ByteBuffer::duplicate).toArray(ByteBuffer[]::new);
    Reading begun = disk.beginNow(offsetsBytes, same);
    return () -> {
      int[] outcomes = begun.await();
      for (int i = 0; i < into.length; i++) {
        overlayBuffered(offsetsBytes[i], into[i]);
      }
      return outcomes;
    };
  }

  /** Overlays buffered writes on data read from the disk. */
  private void overlayBuffered(long offsetBytes, ByteBuffer into) {
    long end = offsetBytes + into.remaining();
    for (Entry one : buffered.headMap(end).values()) {
      long from = Math.max(offsetBytes, one.offsetBytes);
      long to = Math.min(end, one.endBytes());
      if (from < to) {
        int at = into.position() + (int) (from - offsetBytes);
        buffer.copy(one, from, into.duplicate().position(at).limit(at + (int) (to - from)));
      }
    }
  }

  @Override
  public void writeNow(long offsetBytes, ByteBuffer from) throws IOException {
    check(buffered.isEmpty(), "Blocking write while writes are buffered");
    if (offsetBytes < Format.DATA_OFFSET) {
      noteSuperblock(from);
    }
    completed++;
    disk.writeNow(offsetBytes, from);
  }

  @Override
  public void syncNow() throws IOException {
    check(buffered.isEmpty(), "Blocking sync while writes are buffered");
    disk.syncNow();
  }

  private void noteSuperblock(ByteBuffer page) {
    buffer.superblock(Superblock.checksumIn(page));
  }

  @Override
  public void discard(long offsetBytes, long lengthBytes) {
    disk.discard(offsetBytes, lengthBytes);
  }

  /** Counts as a write, so that no later write to the range is taken as durable before it is. */
  @Override
  public void discard(long offsetBytes, long lengthBytes, Callback done) {
    check(!overlaps(offsetBytes, lengthBytes), "Discard of a buffered write at %s", offsetBytes);
    disk.discard(offsetBytes, lengthBytes, counted(done));
  }

  @Override
  public boolean canDiscard() {
    return disk.canDiscard();
  }

  /** Unflushed writes stay in the buffer for the next open. */
  @Override
  public void close() {
    closed = true;
    disk.close();
  }

  @Override
  public long threadTransfers() {
    return disk.threadTransfers();
  }
}
