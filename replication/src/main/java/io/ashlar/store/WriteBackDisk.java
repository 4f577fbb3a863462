package io.ashlar.store;

import static io.ashlar.model.Invariants.check;

import io.ashlar.block.PayloadPool;
import io.ashlar.env.Disk;
import io.ashlar.env.Timers;
import io.ashlar.store.KeptWrites.Kept;
import io.ashlar.store.KeptWrites.Left;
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
 * A write-back cache: acknowledges small writes from shared memory ({@link KeptWrites}) and flushes
 * them in coalesced runs. Invariant, as for any {@link Disk}: an acknowledged write survives a
 * process crash, and survives power loss once synced. Loop thread only, after opening.
 */
public final class WriteBackDisk implements Disk {
  /** Copying a larger write costs as much latency as it saves. */
  private static final int KEPT_BYTES_MAX = 64 << 10;

  /** Buffered bytes that trigger a flush. */
  private static final int DUE_BYTES = 128 << 10;

  /** The longest delay before a flush. */
  private static final long DUE_NANOS = 2_000_000;

  /** If the last sync followed at most this many writes, the next one is issued speculatively. */
  private static final int WRITES_A_SYNC_MAX = 4;

  /** A callback that waits until all earlier buffered writes are on disk. */
  private record Waiting(long upTo, Callback next) {}

  private final Disk disk;
  private final KeptWrites kept;
  private final Timers timers;
  private final ArrayDeque<Kept> fresh = new ArrayDeque<>();

  /** Buffered writes by disk offset. They never overlap. */
  private final TreeMap<Long, Kept> missing = new TreeMap<>();

  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
  private int freshBytes;

  /** Completed disk writes. Starts at 1, because earlier processes' writes may be unsynced. */
  private long had = 1;

  private long synced;

  /** The write count that the running sync covers, or -1. */
  private long syncing = -1;

  /** Waiters for the running sync. */
  private List<Callback> awaitSync = new ArrayList<>();

  private List<Callback> awaitNext = new ArrayList<>();

  private int sinceSync;
  private int beforeSync;
  private boolean syncExpected;
  private boolean timed;
  private int failure;
  private boolean closed;

  private WriteBackDisk(Disk disk, KeptWrites kept, Timers timers) {
    this.disk = disk;
    this.kept = kept;
    this.timers = timers;
  }

  /** The id of the disk that has unflushed writes in this memory, if any. */
  public static OptionalLong leftBy(ByteBuffer memory) {
    KeptWrites kept = new KeptWrites(memory);
    return kept.left().isEmpty() ? OptionalLong.empty() : OptionalLong.of(kept.diskId());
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
    KeptWrites kept = new KeptWrites(memory);
    SuperblockPair superblocks = SuperblockPair.read(disk, pool);
    long diskId = superblocks.current().identity().diskId();
    if (kept.isOf(diskId, superblocks.checksum())) {
      for (Left left : kept.left()) {
        disk.writeNow(left.offsetBytes(), left.bytes());
      }
    }
    kept.begin(diskId, superblocks.checksum());
    return new WriteBackDisk(disk, kept, timers);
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
      answer(done);
    } else if (offsetBytes < Format.DATA_OFFSET) {
      noteSuperblock(from);
      writeThrough(offsetBytes, from, done);
    } else if (overlaps(offsetBytes, from.remaining())) {
      whenDone(errno -> write(offsetBytes, from, done));
    } else if (from.remaining() > KEPT_BYTES_MAX || !keep(offsetBytes, from)) {
      writeThrough(offsetBytes, from, done);
    } else {
      answer(done);
      goOn();
    }
  }

  private void writeThrough(long offsetBytes, ByteBuffer from, Callback done) {
    disk.write(
        offsetBytes,
        from,
        errno -> {
          had++;
          done.done(errno);
        });
  }

  private boolean keep(long offsetBytes, ByteBuffer from) {
    Kept one = kept.add(offsetBytes, from);
    if (one == null) {
      return false;
    }
    missing.put(offsetBytes, one);
    fresh.add(one);
    freshBytes += one.lengthBytes;
    sinceSync++;
    return true;
  }

  /** Serves a read from the buffer if one write covers it; flushes first on a partial overlap. */
  @Override
  public void read(long offsetBytes, ByteBuffer into, Callback done) {
    if (!overlaps(offsetBytes, into.remaining())) {
      disk.read(offsetBytes, into, done);
      return;
    }
    Map.Entry<Long, Kept> before = missing.floorEntry(offsetBytes);
    if (before != null && before.getValue().endBytes() >= offsetBytes + into.remaining()) {
      kept.copy(before.getValue(), offsetBytes, into);
      timers.after(0, () -> finish(done, 0));
    } else if (failure != 0) {
      answer(done);
    } else {
      whenDone(errno -> read(offsetBytes, into, done));
    }
  }

  private boolean overlaps(long offsetBytes, int lengthBytes) {
    if (missing.isEmpty()) {
      return false;
    }
    Map.Entry<Long, Kept> last = missing.lowerEntry(offsetBytes + lengthBytes);
    return last != null && last.getValue().endBytes() > offsetBytes;
  }

  @Override
  public void sync(Callback done) {
    beforeSync = sinceSync;
    sinceSync = 0;
    if (kept.isEmpty() && failure == 0) {
      syncDisk(done);
    } else {
      whenDone(
          errno -> {
            if (errno == 0) {
              syncDisk(done);
            } else {
              done.done(errno);
            }
          });
    }
  }

  /** Skips a redundant sync, or joins a running one that covers all writes. */
  private void syncDisk(Callback done) {
    if (synced == had) {
      answer(done);
    } else if (syncing == had) {
      awaitSync.add(done);
    } else if (syncing >= 0) {
      awaitNext.add(done);
    } else {
      syncing = had;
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

  private void answer(Callback done) {
    timers.after(0, () -> finish(done, failure));
  }

  private void finish(Callback done, int errno) {
    if (!closed) {
      done.done(errno);
    }
  }

  // ---- flushing

  /** Calls back when all writes buffered so far are on disk, or the disk has failed. */
  private void whenDone(Callback next) {
    if (failure != 0) {
      timers.after(0, () -> finish(next, failure));
      return;
    }
    waiting.add(new Waiting(kept.next(), next));
    writeFresh();
  }

  private void goOn() {
    if (freshBytes >= DUE_BYTES) {
      writeFresh();
    } else if (sinceSync == beforeSync && sinceSync <= WRITES_A_SYNC_MAX) {
      syncExpected = true;
      timers.after(0, this::writeFresh);
    } else if (!timed) {
      timed = true;
      timers.after(
          DUE_NANOS,
          () -> {
            timed = false;
            writeFresh();
          });
    }
  }

  private void writeFresh() {
    while (!fresh.isEmpty() && !closed && failure == 0) {
      List<Kept> run = new ArrayList<>(List.of(fresh.poll()));
      while (!fresh.isEmpty() && run.getLast().isFollowedBy(fresh.peek())) {
        run.add(fresh.poll());
      }
      long offsetBytes = run.getFirst().offsetBytes;
      if (syncExpected && fresh.isEmpty() && synced == had) {
        disk.writeSynced(offsetBytes, kept.bytes(run), errno -> writtenSynced(run, errno));
      } else {
        disk.write(offsetBytes, kept.bytes(run), errno -> written(run, errno));
      }
    }
    freshBytes = 0;
  }

  /** A synchronous write leaves the disk fully synced only if it was before. */
  private void writtenSynced(List<Kept> run, int errno) {
    if (errno == 0 && synced == had) {
      synced++;
    }
    written(run, errno);
  }

  private void written(List<Kept> run, int errno) {
    if (errno != 0) {
      failure = errno;
    } else {
      had++;
      for (Kept one : run) {
        missing.remove(one.offsetBytes);
        kept.done(one);
      }
    }
    while (!closed
        && !waiting.isEmpty()
        && (failure != 0 || kept.oldest() >= waiting.peek().upTo())) {
      waiting.poll().next().done(failure);
    }
    if (syncExpected && kept.isEmpty() && !closed && failure == 0) {
      syncExpected = false;
      if (synced != had) {
        syncDisk(ignored -> {});
      }
    }
  }

  // ---- blocking I/O

  @Override
  public void readNow(long offsetBytes, ByteBuffer into) throws IOException {
    disk.readNow(offsetBytes, into.duplicate());
    addMissing(offsetBytes, into);
  }

  @Override
  public Reading beginNow(long[] offsetsBytes, ByteBuffer[] into) {
    ByteBuffer[] same = Arrays.stream(into).map(ByteBuffer::duplicate).toArray(ByteBuffer[]::new);
    Reading begun = disk.beginNow(offsetsBytes, same);
    return () -> {
      int[] outcomes = begun.await();
      for (int i = 0; i < into.length; i++) {
        addMissing(offsetsBytes[i], into[i]);
      }
      return outcomes;
    };
  }

  /** Overlays buffered writes on data read from the disk. */
  private void addMissing(long offsetBytes, ByteBuffer into) {
    long end = offsetBytes + into.remaining();
    for (Kept one : missing.headMap(end).values()) {
      long from = Math.max(offsetBytes, one.offsetBytes);
      long to = Math.min(end, one.endBytes());
      if (from < to) {
        int at = into.position() + (int) (from - offsetBytes);
        kept.copy(one, from, into.duplicate().position(at).limit(at + (int) (to - from)));
      }
    }
  }

  @Override
  public void writeNow(long offsetBytes, ByteBuffer from) throws IOException {
    check(missing.isEmpty(), "Blocking write while writes are buffered");
    if (offsetBytes < Format.DATA_OFFSET) {
      noteSuperblock(from);
    }
    had++;
    disk.writeNow(offsetBytes, from);
  }

  @Override
  public void syncNow() throws IOException {
    check(missing.isEmpty(), "Blocking sync while writes are buffered");
    disk.syncNow();
  }

  private void noteSuperblock(ByteBuffer page) {
    kept.superblock(Superblock.checksumIn(page));
  }

  @Override
  public void discard(long offsetBytes, long lengthBytes) {
    disk.discard(offsetBytes, lengthBytes);
  }

  /** Unflushed writes stay in the buffer for the next open. */
  @Override
  public void close() {
    closed = true;
    disk.close();
  }
}
