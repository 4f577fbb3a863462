package io.ashlar.store.cache;

import static io.ashlar.store.format.Format.PAGE_BYTES;
import static io.ashlar.store.format.Format.PAGE_SHIFT;

import io.ashlar.store.format.Format;
import io.ashlar.store.log.TailMarks;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * A write-back ring buffer in shared memory that survives a process crash. Invariant: it holds
 * every write from its acknowledgement until the disk has it.
 *
 * <p>The first page identifies the disk and indexes the writes. Storing the page count, last,
 * commits an index entry.
 *
 * <pre>
 *   0    8 "ASHLARW2"       16    4 checksum of the disk's newest superblock
 *   8    8 disk id          20    4 of the one before it
 *                           24    4 copy of the newest checksum, if the tail marks are valid
 *                           32   32 {@link TailMarks}
 *                           64   16 each write: offset on the disk (8), page of the ring (4), pages (4)
 * </pre>
 *
 * <p>Owned by the opening thread, then by the loop.
 */
final class WriteBackBuffer {
  private static final long MAGIC = 0x3257_5241_4c48_5341L;
  private static final int DISK_ID = 8;
  private static final int NEWEST = 16;
  private static final int BEFORE = 20;

  /** Release 0.1.0 changes NEWEST without this copy, which invalidates the marks it ignored. */
  private static final int MARKS_VALID_FOR = 24;

  private static final int MARKS = 32;
  private static final int LIST = 64;
  private static final int LISTED_BYTES = 16;
  private static final int PAGES_OF = 12;
  private static final int LISTED_MAX = (PAGE_BYTES - LIST) / LISTED_BYTES;

  /** A write that the disk may not have yet. */
  static final class Entry {
    final long offsetBytes;
    final int lengthBytes;

    /** Offset in the ring. */
    private final int at;

    private final int listedAt;

    /** Increases with each write. */
    final long number;

    private boolean done;

    private Entry(long offsetBytes, int lengthBytes, int at, int listedAt, long number) {
      this.offsetBytes = offsetBytes;
      this.lengthBytes = lengthBytes;
      this.at = at;
      this.listedAt = listedAt;
      this.number = number;
    }

    long endBytes() {
      return offsetBytes + lengthBytes;
    }

    /** Whether both are contiguous on disk and in the ring. */
    boolean isFollowedBy(Entry next) {
      return endBytes() == next.offsetBytes && at + lengthBytes == next.at;
    }
  }

  private final ByteBuffer memory;

  /** Oldest first. A completed write stays until all earlier ones complete. */
  private final ArrayDeque<Entry> inOrder = new ArrayDeque<>();

  private long added;

  /** Offset for the next write, unless the ring wraps. */
  private int head = PAGE_BYTES;

  /**
   * @param memory zeros, or what an earlier process left; whole pages, two at least
   */
  WriteBackBuffer(ByteBuffer memory) {
    this.memory = Format.littleEndian(memory);
  }

  // ---- recovery

  /** A write that the previous process may not have completed. */
  record Unflushed(long offsetBytes, ByteBuffer bytes) {}

  /**
   * Whether the buffer belongs to this disk, and the disk was not opened without it since. Every
   * open writes a new superblock.
   *
   * @param superblock checksum of the disk's current superblock
   */
  boolean belongsTo(long disk, int superblock) {
    return memory.getLong(0) == MAGIC
        && diskId() == disk
        // The newest superblock may not have reached the disk.
        && (superblock == memory.getInt(NEWEST) || superblock == memory.getInt(BEFORE));
  }

  boolean isBlank() {
    return memory.getLong(0) != MAGIC;
  }

  TailMarks tailMarks() {
    return new TailMarks(Format.littleEndian(memory.slice(MARKS, TailMarks.BYTES)));
  }

  /** Undefined for blank memory. */
  long diskId() {
    return memory.getLong(DISK_ID);
  }

  List<Unflushed> unflushed() {
    List<Unflushed> all = new ArrayList<>();
    if (memory.getLong(0) != MAGIC) {
      return all;
    }
    for (int i = 0; i < LISTED_MAX; i++) {
      int listed = LIST + i * LISTED_BYTES;
      int pages = memory.getInt(listed + PAGES_OF);
      if (pages > 0) {
        int at = memory.getInt(listed + Long.BYTES) << PAGE_SHIFT;
        all.add(new Unflushed(memory.getLong(listed), memory.slice(at, pages << PAGE_SHIFT)));
      }
    }
    return all;
  }

  /** Clears the buffer and binds it to a disk. That disk's own tail marks stay. */
  void reset(long disk, int superblock) {
    if (!belongsTo(disk, superblock) || memory.getInt(MARKS_VALID_FOR) != memory.getInt(NEWEST)) {
      tailMarks().clear();
    }
    memory.putLong(0, 0);
    VarHandle.releaseFence();
    for (int at = LIST; at < PAGE_BYTES; at++) {
      memory.put(at, (byte) 0);
    }
    memory.putLong(DISK_ID, disk);
    memory.putInt(NEWEST, superblock);
    memory.putInt(BEFORE, superblock);
    memory.putInt(MARKS_VALID_FOR, superblock);
    VarHandle.releaseFence();
    memory.putLong(0, MAGIC);
  }

  /** The superblock with this checksum is about to be written. */
  void superblock(int next) {
    memory.putInt(BEFORE, memory.getInt(NEWEST));
    VarHandle.releaseFence();
    memory.putInt(NEWEST, next);
    memory.putInt(MARKS_VALID_FOR, next);
    VarHandle.releaseFence();
  }

  // ---- writes

  boolean isEmpty() {
    return inOrder.isEmpty();
  }

  /** The number of the oldest incomplete write, or {@link #next} if there is none. */
  long oldest() {
    return inOrder.isEmpty() ? added : inOrder.peek().number;
  }

  /** The number of the next write. */
  long next() {
    return added;
  }

  /** Buffers a copy of the bytes; null if the buffer is full. */
  Entry add(long offsetBytes, ByteBuffer from) {
    int length = from.remaining();
    int at = findSpace(length);
    if (at < 0 || inOrder.size() == LISTED_MAX) {
      return null;
    }
    memory.put(at, from, from.position(), length);
    int listed = LIST + (int) (added % LISTED_MAX) * LISTED_BYTES;
    memory.putLong(listed, offsetBytes);
    memory.putInt(listed + Long.BYTES, at >>> PAGE_SHIFT);
    VarHandle.releaseFence();
    memory.putInt(listed + PAGES_OF, length >>> PAGE_SHIFT);
    Entry entry = new Entry(offsetBytes, length, at, listed, added);
    added++;
    head = at + length;
    inOrder.add(entry);
    return entry;
  }

  /** Offset of a contiguous free range of this length, or -1. */
  private int findSpace(int length) {
    if (inOrder.isEmpty()) {
      return PAGE_BYTES + length <= memory.capacity() ? PAGE_BYTES : -1;
    }
    int tail = inOrder.peek().at;
    if (head <= tail) {
      return head + length <= tail ? head : -1;
    }
    if (head + length <= memory.capacity()) {
      return head;
    }
    return PAGE_BYTES + length <= tail ? PAGE_BYTES : -1;
  }

  /** The bytes of a contiguous run of writes. */
  ByteBuffer bytes(List<Entry> run) {
    int from = run.getFirst().at;
    return memory.slice(from, run.getLast().at + run.getLast().lengthBytes - from);
  }

  /** Copies part of a buffered write. */
  void copy(Entry from, long offsetBytes, ByteBuffer into) {
    int at = from.at + (int) (offsetBytes - from.offsetBytes);
    into.put(into.position(), memory, at, into.remaining());
  }

  /** Releases a write that has reached the disk. */
  void done(Entry entry) {
    memory.putInt(entry.listedAt + PAGES_OF, 0);
    VarHandle.releaseFence(); // before its bytes are overwritten
    entry.done = true;
    while (!inOrder.isEmpty() && inOrder.peek().done) {
      inOrder.poll();
    }
  }
}
