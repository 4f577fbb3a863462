package io.ashlar.sim;

import io.ashlar.env.Disk;
import io.ashlar.env.UnwrittenSpace;
import io.ashlar.env.UnwrittenSpace.Range;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * One process's handle on a {@link SimMedium}. Operations take a random time and complete in any
 * order; a write takes effect when it completes. After {@link #crash} the handle is dead: nothing
 * completes any more, and what was in flight has reached the medium whole, in part or not at all.
 * The next process opens a new handle on the same medium.
 */
public final class SimDisk implements Disk {
  /** EIO of errno(3). */
  public static final int EIO = 5;

  private static final int ALIGNMENT_BYTES = 4096;

  /** Ranges and operations that fail. */
  private record Fault(
      long offsetBytes, long lengthBytes, boolean reads, boolean writes, boolean mendedByWrite) {
    boolean hits(long offset, long length, boolean write) {
      return offset < offsetBytes + lengthBytes
          && offset + length > offsetBytes
          && (write ? writes : reads);
    }
  }

  /** A write that the medium does not have yet. */
  private record Running(long offsetBytes, byte[] bytes, int journalNumber) {}

  private final SimMedium medium;
  private final SimEvents events;
  private final SimRng rng;
  private final List<Fault> faults = new ArrayList<>();
  private final List<Running> running = new ArrayList<>();
  private final ServiceQueue queue = new ServiceQueue();

  /** Null for a disk that load never slows. */
  private DiskProfile profile;

  private int sizeScale = 1;
  private long head;
  private long reads;
  private long readBytes;
  private long failures;
  private long latencyNanosMin = 20_000;
  private long latencyNanosMax = 200_000;
  private int slowFactor = 1;
  private int readsNow;
  private long nextReadDelayNanos;
  private long syncDelayNanos;
  private long discardNanosMax;
  private long zerosDelayNanos;
  private Optional<SimExtents> extents = Optional.empty();
  private long syncs;
  private long requests;
  private long writtenBytes;
  private boolean vectored;
  private boolean syncsFail;
  private boolean broken;
  private boolean dead;
  private boolean closed;

  /** Opens the medium; {@code rng} is this handle's own. */
  public SimDisk(SimMedium medium, SimEvents events, SimRng rng) {
    this.medium = medium;
    this.events = events;
    this.rng = rng;
  }

  public SimMedium medium() {
    return medium;
  }

  public boolean isDead() {
    return dead;
  }

  public void latency(long minNanos, long maxNanos) {
    latencyNanosMin = minNanos;
    latencyNanosMax = maxNanos;
  }

  /** Gives the disk a service rate and a queue. */
  public SimDisk profile(DiskProfile next) {
    profile = next;
    return this;
  }

  /**
   * Transfers take as long as ones this many times larger, so that little data makes a long queue.
   */
  void scaleSizes(int factor) {
    sizeScale = factor;
  }

  /** A disk with a profile serves no new request for this long. */
  public void hang(long nanos) {
    queue.serve(events.now(), nanos);
  }

  /** Enables discards, which take up to this long and leave zeros or garbage. */
  public SimDisk discarding(long nanosMax) {
    discardNanosMax = nanosMax;
    return this;
  }

  /** Makes the disk a pool file, whose first writes are tracked there. */
  public SimDisk preallocated(SimExtents its) {
    extents = Optional.of(its);
    return this;
  }

  /** Writes of nothing but zeros take up to this much longer, so that later ones overtake them. */
  public SimDisk delayingZeros(long nanosMax) {
    zerosDelayNanos = nanosMax;
    return this;
  }

  /**
   * Half of such handles take discards, quick or slow ones, half have a disk loop, and half take
   * vectored writes. A third are files that report the data of earlier processes as unwritten.
   */
  public SimDisk varied() {
    SimRng traits = rng.fork("traits");
    vectored = traits.fork("vectored").oneIn(2);
    if (traits.fork("file").oneIn(3)) {
      preallocated(new SimExtents());
    }
    return discarding(traits.oneIn(2) ? 0 : traits.oneIn(2) ? 1_000_000 : 200_000_000);
  }

  /** Asynchronous writes and syncs so far. A durable write is one. */
  public long requests() {
    return requests;
  }

  public long syncs() {
    return syncs;
  }

  /** By asynchronous writes so far. */
  public long writtenBytes() {
    return writtenBytes;
  }

  /** Asynchronous reads so far. */
  public long reads() {
    return reads;
  }

  public long readBytes() {
    return readBytes;
  }

  private long transferNanos(boolean write, long offset, int bytes) {
    boolean seeks = offset != head;
    head = offset + bytes;
    return profile == null
        ? 0
        : queued(profile.serviceNanos(write, (long) bytes * sizeScale, seeks));
  }

  private long syncNanos() {
    syncs++;
    return syncDelayNanos + (profile == null ? 0 : queued(profile.syncNanos()));
  }

  private long queued(long serviceNanos) {
    return queue.serve(events.now(), serviceNanos) + profile.latencyNanos();
  }

  /** Blocking reads so far, of whatever length. */
  public int readsNow() {
    return readsNow;
  }

  /** The next read takes this much longer. */
  public void delayNextRead(long nanos) {
    nextReadDelayNanos = nanos;
  }

  /** Syncs take this much longer than writes from now on. */
  public void delaySyncs(long nanos) {
    syncDelayNanos = nanos;
  }

  /** Everything takes this many times as long, until set to 1 again. */
  public void slow(int factor) {
    slowFactor = factor;
  }

  public void failReads(long offsetBytes, long lengthBytes) {
    faults.add(new Fault(offsetBytes, lengthBytes, true, false, false));
  }

  public void failWrites(long offsetBytes, long lengthBytes) {
    faults.add(new Fault(offsetBytes, lengthBytes, false, true, false));
  }

  /** Reads of this range fail until something is written there: a disk puts it elsewhere then. */
  public void badSectors(long offsetBytes, long lengthBytes) {
    faults.add(new Fault(offsetBytes, lengthBytes, true, false, true));
  }

  public void failSyncs() {
    syncsFail = true;
  }

  /** Nothing works any more. */
  public void breakDown() {
    broken = true;
    faults.add(new Fault(0, medium.sizeBytes(), true, true, false));
    syncsFail = true;
  }

  /** Whether it has broken down for good, as far as this handle goes. */
  boolean isBroken() {
    return broken;
  }

  /** Requests that were answered with EIO. */
  public long failures() {
    return failures;
  }

  public void heal() {
    faults.clear();
    syncsFail = false;
  }

  /**
   * The process died.
   *
   * @param trusted nothing says that the disk has failed: else it has lost its cache, if it failed
   */
  public void crash(boolean trusted) {
    if (broken && !trusted) {
      losePower();
    } else {
      crash();
    }
  }

  /** The process died: writes in flight are done, half done or not done. */
  public void crash() {
    if (dead) {
      return;
    }
    dead = true;
    for (Running write : running) {
      int fate = rng.nextInt(3);
      if (fate == 0) {
        medium.write(write.offsetBytes, write.bytes);
      } else if (fate == 1) {
        medium.writeInPart(write.offsetBytes, write.bytes, rng);
      }
    }
    running.clear();
  }

  /** The machine lost power: the process died, and sectors that were not synced may be lost. */
  public void losePower() {
    for (Running write : running) {
      medium.write(write.offsetBytes, write.bytes);
    }
    running.clear();
    dead = true;
    medium.losePower(rng);
  }

  @Override
  public long sizeBytes() {
    return medium.sizeBytes();
  }

  @Override
  public int alignment() {
    return ALIGNMENT_BYTES;
  }

  @Override
  public void read(long offsetBytes, ByteBuffer into, Callback done) {
    checkAligned(offsetBytes, into.remaining());
    reads++;
    readBytes += into.remaining();
    long delay = nextReadDelayNanos + transferNanos(false, offsetBytes, into.remaining());
    nextReadDelayNanos = 0;
    later(
        delay,
        () -> {
          int errno = errno(offsetBytes, into.remaining(), false);
          if (errno == 0) {
            medium.read(offsetBytes, into);
          }
          done.done(errno);
        });
  }

  @Override
  public void write(long offsetBytes, ByteBuffer from, Callback done) {
    writeVectored(offsetBytes, new ByteBuffer[] {from}, done);
  }

  @Override
  public boolean writesInPlace(ByteBuffer buffer) {
    return vectored;
  }

  @Override
  public void writeVectored(long offsetBytes, ByteBuffer[] parts, Callback done) {
    ByteBuffer joined = ByteBuffer.allocate(Disk.lengthOf(parts));
    for (ByteBuffer part : parts) {
      checkAligned(offsetBytes + joined.position(), part.remaining());
      joined.put(part.duplicate());
    }
    byte[] bytes = joined.array();
    writtenBytes += bytes.length;
    requests++;
    Running write = new Running(offsetBytes, bytes, journalWrite(offsetBytes, bytes));
    running.add(write);
    later(
        transferNanos(true, offsetBytes, bytes.length) + zerosNanos(bytes),
        () -> {
          running.remove(write);
          int at = 0;
          for (ByteBuffer part : parts) {
            if (!part.equals(joined.slice(at, part.remaining()))) {
              throw new SimFailure("memory was changed while the disk wrote it, at " + offsetBytes);
            }
            at += part.remaining();
          }
          int errno = errno(offsetBytes, bytes.length, true);
          if (errno == 0) {
            faults.removeIf(
                fault -> fault.mendedByWrite && fault.hits(offsetBytes, bytes.length, false));
            medium.write(offsetBytes, bytes);
            extents.ifPresent(it -> it.write(offsetBytes, bytes.length));
            journalWriteDone(write.journalNumber);
          }
          done.done(errno);
        });
  }

  private long zerosNanos(byte[] bytes) {
    boolean delayed = zerosDelayNanos > 0 && Arrays.equals(bytes, new byte[bytes.length]);
    return delayed ? rng.between(0, zerosDelayNanos) : 0;
  }

  /** Takes as long as a write and a sync, but only this write is durable. */
  @Override
  public void writeSynced(long offsetBytes, ByteBuffer from, Callback done) {
    if (medium.journal() != null) {
      Disk.super.writeSynced(offsetBytes, from, done);
      return;
    }
    write(
        offsetBytes,
        from,
        errno -> {
          if (errno != 0) {
            done.done(errno);
            return;
          }
          long covered = medium.writes();
          int length = from.remaining();
          later(
              syncNanos(),
              () -> {
                if (!syncsFail) {
                  medium.makeDurable(covered, offsetBytes, length);
                }
                done.done(syncsFail ? EIO : 0);
              });
        });
  }

  @Override
  public void sync(Callback done) {
    requests++;
    long covered = medium.writes();
    SimJournal journal = medium.journal();
    int number = journal == null ? 0 : journal.syncBegun();
    later(
        syncNanos(),
        () -> {
          if (syncsFail) {
            done.done(EIO);
            return;
          }
          medium.makeDurable(covered);
          if (journal != null) {
            journal.syncDone(number);
          }
          done.done(0);
        });
  }

  @Override
  public void readNow(long offsetBytes, ByteBuffer into) throws IOException {
    checkAligned(offsetBytes, into.remaining());
    readsNow++;
    refuse(offsetBytes, into.remaining(), false);
    medium.read(offsetBytes, into);
  }

  @Override
  public void writeNow(long offsetBytes, ByteBuffer from) throws IOException {
    checkAligned(offsetBytes, from.remaining());
    refuse(offsetBytes, from.remaining(), true);
    byte[] bytes = new byte[from.remaining()];
    from.get(bytes);
    int number = journalWrite(offsetBytes, bytes);
    medium.write(offsetBytes, bytes);
    journalWriteDone(number);
  }

  @Override
  public void syncNow() throws IOException {
    if (syncsFail) {
      throw new IOException("sync of the simulated disk: EIO");
    }
    SimJournal journal = medium.journal();
    int number = journal == null ? 0 : journal.syncBegun();
    medium.makeDurable(medium.writes());
    if (journal != null) {
      journal.syncDone(number);
    }
  }

  @Override
  public void discard(long offsetBytes, long lengthBytes) {
    checkAligned(offsetBytes, lengthBytes);
  }

  /** Like a write, it takes effect when it completes, and a crash or power loss can tear it. */
  @Override
  public void discard(long offsetBytes, long lengthBytes, Callback done) {
    checkAligned(offsetBytes, lengthBytes);
    byte[] bytes = new byte[Math.toIntExact(lengthBytes)];
    if (rng.oneIn(4)) {
      Arrays.fill(bytes, (byte) 0xd1);
    }
    Running discard = new Running(offsetBytes, bytes, journalWrite(offsetBytes, bytes));
    running.add(discard);
    later(
        rng.between(0, discardNanosMax),
        () -> {
          running.remove(discard);
          medium.write(offsetBytes, bytes);
          journalWriteDone(discard.journalNumber);
          done.done(errno(offsetBytes, lengthBytes, true));
        });
  }

  @Override
  public boolean canDiscard() {
    return discardNanosMax > 0;
  }

  @Override
  public Optional<UnwrittenSpace> unwrittenSpace() {
    return extents.map(it ->
        (within, done) -> {
          Optional<Range> found = it.firstUnwritten(within);
          later(0, () -> done.accept(found));
        });
  }

  /** Or its process, or power, is gone. */
  public boolean isClosed() {
    return dead;
  }

  /** Like the end of the process, but what is in flight still reaches the medium. */
  @Override
  public void close() {
    if (!dead) {
      running.forEach(write -> medium.write(write.offsetBytes, write.bytes));
      running.clear();
      dead = true;
      closed = true;
    }
  }

  /** As a real one does: what is asked now would never be answered. */
  private void checkOpen() {
    if (closed) {
      throw new SimFailure("the disk is closed");
    }
  }

  private void later(long delayNanos, Runnable completion) {
    checkOpen();
    long nanos = delayNanos + rng.between(latencyNanosMin, latencyNanosMax) * slowFactor;
    events.after(
        nanos,
        () -> {
          if (!dead) {
            completion.run();
          }
        });
  }

  private int journalWrite(long offsetBytes, byte[] bytes) {
    return medium.journal() == null ? 0 : medium.journal().writeBegun(offsetBytes, bytes);
  }

  private void journalWriteDone(int number) {
    if (medium.journal() != null) {
      medium.journal().writeDone(number);
    }
  }

  private int errno(long offset, long length, boolean write) {
    boolean failed = faults.stream().anyMatch(fault -> fault.hits(offset, length, write));
    failures += failed ? 1 : 0;
    return failed ? EIO : 0;
  }

  private void refuse(long offset, long length, boolean write) throws IOException {
    if (errno(offset, length, write) != 0) {
      throw new IOException("simulated disk, offset " + offset + ": EIO");
    }
  }

  private void checkAligned(long offsetBytes, long lengthBytes) {
    if (offsetBytes % ALIGNMENT_BYTES != 0
        || lengthBytes % ALIGNMENT_BYTES != 0
        || offsetBytes < 0
        || offsetBytes + lengthBytes > sizeBytes()) {
      throw new IllegalArgumentException(
          "transfer of " + lengthBytes + " bytes at " + offsetBytes + " on " + sizeBytes());
    }
  }
}
