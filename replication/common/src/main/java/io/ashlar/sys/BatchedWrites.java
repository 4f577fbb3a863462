package io.ashlar.sys;

import static io.ashlar.sys.AsyncIo.memory;

import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Makes several writev(2) calls with one io_submit(2), so that the threads they wake cannot preempt
 * the caller between them. Only for descriptors whose writes complete synchronously, such as
 * /dev/fuse. Without AIO it writes one at a time. Each thread has its own; {@link AsyncIo} has the
 * struct layouts.
 */
final class BatchedWrites {
  private static final int IOCB_CMD_PWRITEV = 8;
  private static final long NO_CONTEXT = 0;
  private static final Architecture CALLS = Architecture.CURRENT;
  private static final Cleaner CLEANER = Cleaner.create();
  private static final ThreadLocal<BatchedWrites> OF_THREAD =
      ThreadLocal.withInitial(() -> new BatchedWrites(AsyncIo.setUp(AsyncIo.AT_ONCE)));

  private final long context;
  private final ByteBuffer blocks = memory(AsyncIo.AT_ONCE * AsyncIo.IOCB_BYTES);
  private final ByteBuffer pointers = memory(AsyncIo.AT_ONCE * Long.BYTES);
  private final ByteBuffer events = memory(AsyncIo.AT_ONCE * AsyncIo.EVENT_BYTES);
  private final long pointersAddress = DirectMemory.addressOf(pointers);
  private final long eventsAddress = DirectMemory.addressOf(events);

  /**
   * @param context an AIO context, which this takes over, or 0
   */
  BatchedWrites(long context) {
    this.context = context;
    long address = DirectMemory.addressOf(blocks);
    for (int i = 0; i < AsyncIo.AT_ONCE; i++) {
      pointers.putLong(i * Long.BYTES, address + (long) i * AsyncIo.IOCB_BYTES);
    }
    if (context != NO_CONTEXT) {
      CLEANER.register(this, () -> Syscalls.call(CALLS.ioDestroy, context, 0, 0, 0, 0));
    }
  }

  static BatchedWrites ofThread() {
    return OF_THREAD.get();
  }

  /**
   * Attempts every write exactly once, in order.
   *
   * @param results receives each write's byte count or negated errno
   */
  void write(int fd, List<IoVectors> writes, long[] results) {
    int submitted = context == NO_CONTEXT || writes.size() < 2 ? 0 : submit(fd, writes, results);
    for (int i = submitted; i < writes.size(); i++) {
      IoVectors vectors = writes.get(i);
      results[i] = Syscalls.call(CALLS.writev, fd, vectors.address(), vectors.count(), 0, 0);
    }
    Reference.reachabilityFence(this);
  }

  /** Returns how many of the first writes the kernel accepted and completed. */
  private int submit(int fd, List<IoVectors> writes, long[] results) {
    int count = Math.min(writes.size(), AsyncIo.AT_ONCE);
    for (int i = 0; i < count; i++) {
      int at = i * AsyncIo.IOCB_BYTES;
      blocks.putLong(at, i);
      blocks.putInt(at + 16, IOCB_CMD_PWRITEV);
      blocks.putInt(at + 20, fd);
      blocks.putLong(at + 24, writes.get(i).address());
      blocks.putLong(at + 32, writes.get(i).count());
    }
    int accepted =
        (int) Math.max(0, Syscalls.call(CALLS.ioSubmit, context, count, pointersAddress, 0, 0));
    for (int left = accepted; left > 0; ) {
      long fetched = Syscalls.call(CALLS.ioGetEvents, context, left, left, eventsAddress, 0);
      if (fetched < 0) {
        throw new IllegalStateException("io_getevents failed with errno " + -fetched);
      }
      for (int i = 0; i < fetched; i++) {
        int at = i * AsyncIo.EVENT_BYTES;
        results[(int) events.getLong(at)] = events.getLong(at + 16);
      }
      left -= (int) fetched;
    }
    return accepted;
  }
}
