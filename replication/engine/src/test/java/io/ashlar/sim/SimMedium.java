package io.ashlar.sim;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * The bytes of a simulated disk, which outlive the processes that use it. What was written is seen
 * by reads at once; what is durable is known too, so that a power loss can take the rest away.
 */
public final class SimMedium {
  static final int SECTOR_BYTES = 512;

  /** A write that no completed sync covers. */
  record Unsynced(long offsetBytes, byte[] bytes, long number) {}

  private final long sizeBytes;
  private final List<Unsynced> unsynced = new ArrayList<>();
  private SimImage current;
  private SimImage durable;
  private SimJournal journal;
  private long writes;

  public SimMedium(long sizeBytes) {
    this(sizeBytes, new SimImage(sizeBytes), new SimImage(sizeBytes));
  }

  private SimMedium(long sizeBytes, SimImage current, SimImage durable) {
    this.sizeBytes = sizeBytes;
    this.current = current;
    this.durable = durable;
  }

  public long sizeBytes() {
    return sizeBytes;
  }

  /** Records every write and sync from now on. */
  public SimJournal record() {
    journal = new SimJournal(fork());
    return journal;
  }

  /** A disk of its own with the same bytes, and what is not durable here is not durable there. */
  SimMedium fork() {
    SimMedium fork = new SimMedium(sizeBytes, current.copy(), durable.copy());
    fork.unsynced.addAll(unsynced);
    fork.writes = writes;
    return fork;
  }

  SimJournal journal() {
    return journal;
  }

  /** A disk of its own with the same bytes, all of them durable. */
  public SimMedium copy() {
    return new SimMedium(sizeBytes, current.copy(), current.copy());
  }

  /** A disk of its own as this one would be after a power loss at this moment. */
  SimMedium withoutPower(SimRng rng) {
    SimMedium fork = fork();
    fork.losePower(rng);
    return fork;
  }

  /**
   * What remains when a write-back cache in front of this disk is lost: some chunks are still as in
   * the older image.
   */
  public SimMedium withoutCache(SimMedium older, SimRng rng) {
    SimMedium left = copy();
    int chunkBytes = 4096 << rng.nextInt(7);
    int dirtyOneIn = 2 << rng.nextInt(5);
    for (long at = 0; at < sizeBytes; at += chunkBytes) {
      if (rng.oneIn(dirtyOneIn)) {
        byte[] old = new byte[(int) Math.min(chunkBytes, sizeBytes - at)];
        older.read(at, old);
        left.poke(at, old);
      }
    }
    return left;
  }

  /** A disk with the first bytes of this one, as a truncated file has. */
  public SimMedium truncated(long newSizeBytes) {
    SimMedium copy = new SimMedium(newSizeBytes);
    byte[] bytes = new byte[(int) newSizeBytes];
    read(0, bytes);
    copy.poke(0, bytes);
    return copy;
  }

  /** A disk with the bytes of this one, followed by garbage. */
  public SimMedium enlarged(long newSizeBytes) {
    byte[] bytes = new byte[Math.toIntExact(newSizeBytes)];
    Arrays.fill(bytes, (byte) 0x5a);
    read(0, ByteBuffer.wrap(bytes, 0, (int) sizeBytes));
    SimMedium copy = new SimMedium(newSizeBytes);
    copy.poke(0, bytes);
    return copy;
  }

  public void read(long offsetBytes, byte[] into) {
    read(offsetBytes, ByteBuffer.wrap(into));
  }

  /** Fills the buffer. */
  void read(long offsetBytes, ByteBuffer into) {
    current.read(offsetBytes, into);
  }

  /** Changes bytes behind everybody's back, durably. */
  public void poke(long offsetBytes, byte[] bytes) {
    current.write(offsetBytes, bytes, 0, bytes.length);
    durable.write(offsetBytes, bytes, 0, bytes.length);
  }

  /** Flips one bit, durably: bit rot. */
  public void flipBit(long offsetBytes, int bit) {
    byte[] one = new byte[1];
    read(offsetBytes, one);
    one[0] ^= (byte) (1 << bit);
    poke(offsetBytes, one);
  }

  void write(long offsetBytes, byte[] bytes) {
    current.write(offsetBytes, bytes, 0, bytes.length);
    unsynced.add(new Unsynced(offsetBytes, bytes, ++writes));
  }

  /** Only some sectors of a write reach the disk, as when the process dies meanwhile. */
  void writeInPart(long offsetBytes, byte[] bytes, SimRng rng) {
    for (int at = 0; at < bytes.length; at += SECTOR_BYTES) {
      if (rng.oneIn(2)) {
        write(offsetBytes + at, Arrays.copyOfRange(bytes, at, sectorEnd(bytes, at)));
      }
    }
  }

  /** How many writes there were: all that a sync covers that starts now. */
  long writes() {
    return writes;
  }

  /** The first {@code count} writes are durable from now on. */
  void makeDurable(long count) {
    makeDurable(write -> write.number <= count);
  }

  /** Of these writes, those to this place are durable from now on. */
  void makeDurable(long count, long offsetBytes, long lengthBytes) {
    makeDurable(write ->
        write.number <= count
            && write.offsetBytes < offsetBytes + lengthBytes
            && write.offsetBytes + write.bytes.length > offsetBytes);
  }

  private void makeDurable(Predicate<Unsynced> synced) {
    unsynced.removeIf(write -> {
      if (synced.test(write)) {
        durable.write(write.offsetBytes, write.bytes, 0, write.bytes.length);
        return true;
      }
      return false;
    });
  }

  /** Each sector of each unsynced write is kept, dropped or torn; what is left is durable. */
  public void losePower(SimRng rng) {
    for (Unsynced write : unsynced) {
      keepSome(write, rng);
    }
    unsynced.clear();
    current = durable.copy();
  }

  private void keepSome(Unsynced write, SimRng rng) {
    int mood = rng.nextInt(4);
    for (int at = 0; at < write.bytes.length; at += SECTOR_BYTES) {
      int end = sectorEnd(write.bytes, at);
      int fate = mood == 0 ? 0 : mood == 1 ? 5 : rng.nextInt(10);
      if (fate < 5) {
        durable.write(write.offsetBytes + at, write.bytes, at, end - at);
      } else if (fate == 9) {
        durable.write(write.offsetBytes + at, write.bytes, at, rng.nextInt(end - at));
      }
    }
  }

  private static int sectorEnd(byte[] bytes, int at) {
    return Math.min(bytes.length, at + SECTOR_BYTES);
  }
}
