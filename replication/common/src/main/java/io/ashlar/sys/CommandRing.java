package io.ashlar.sys;

import com.sun.jna.Native;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * An io_uring for driver commands (IORING_OP_URING_CMD). Netty's ring lacks the 128-byte entries
 * that they need. Confined to the thread that creates it.
 *
 * <pre>
 * submission, 128 bytes: 0 opcode (u8), 4 fd, 8 command, 32 user data, 48 the driver's arguments
 * completion, 16 bytes: 0 user data, 8 result
 * </pre>
 */
public final class CommandRing implements AutoCloseable {
  /** Receives a command's result, which is -errno on failure. */
  public interface Completions {
    void completed(long userData, int result);
  }

  // The same on all architectures.
  private static final long IO_URING_SETUP = 425;
  private static final long IO_URING_ENTER = 426;

  private static final int SUBMIT_ALL = 1 << 7;
  private static final int COOP_TASKRUN = 1 << 8;
  private static final int SQE128 = 1 << 10;
  private static final int ENTER_GETEVENTS = 1;
  private static final byte URING_CMD = 46;
  private static final long SUBMISSIONS_OFFSET = 0x10000000L;
  private static final int SUBMISSION_BYTES = 128;
  private static final int ARGUMENTS_OFFSET = 48;
  private static final int COMPLETION_BYTES = 16;
  private static final byte[] EMPTY_SUBMISSION = new byte[SUBMISSION_BYTES];

  /** Sizes, and offsets into the rings' mapping, from struct io_uring_params. */
  private record Layout(
      int sqEntries,
      int cqEntries,
      int sqHead,
      int sqTail,
      int sqArray,
      int cqHead,
      int cqTail,
      int cqArray) {
    static final int PARAMS_BYTES = 120;
    static final int FLAGS_OFFSET = 8;

    static Layout of(ByteBuffer params) {
      return new Layout(
          params.getInt(0),
          params.getInt(4),
          params.getInt(40),
          params.getInt(44),
          params.getInt(64),
          params.getInt(80),
          params.getInt(84),
          params.getInt(100));
    }

    int ringBytes() {
      return Math.max(sqArray + sqEntries * Integer.BYTES, cqArray + cqEntries * COMPLETION_BYTES);
    }
  }

  private final Arena arena = Arena.ofConfined();
  private final int fd;
  private final Layout layout;
  private final ByteBuffer rings;
  private final ByteBuffer submissions;
  private int tail;

  /** A ring for at most {@code depth} commands in flight. */
  public CommandRing(int depth) throws SyscallException {
    MemorySegment params = arena.allocate(Layout.PARAMS_BYTES, Long.BYTES);
    SharedMapping.view(params).putInt(Layout.FLAGS_OFFSET, SUBMIT_ALL | COOP_TASKRUN | SQE128);
    fd = (int) LibC.syscall(IO_URING_SETUP, depth, params.address(), 0, 0, 0, 0);
    int errno = Native.getLastError();
    if (fd < 0) {
      arena.close();
      throw new SyscallException("io_uring_setup", "depth " + depth, errno);
    }
    layout = Layout.of(SharedMapping.view(params));
    try {
      rings = map(0, layout.ringBytes());
      submissions = map(SUBMISSIONS_OFFSET, layout.sqEntries * SUBMISSION_BYTES);
    } catch (SyscallException failed) {
      close();
      throw failed;
    }
    for (int slot = 0; slot < layout.sqEntries; slot++) {
      rings.putInt(layout.sqArray + slot * Integer.BYTES, slot);
    }
  }

  private ByteBuffer map(long offset, int lengthBytes) throws SyscallException {
    return SharedMapping.view(SharedMapping.map(arena, fd, offset, lengthBytes, true));
  }

  /** Runs one command on a device and waits for it. */
  public static void call(Path device, int command, Consumer<ByteBuffer> arguments)
      throws SyscallException {
    int target =
        FileDescriptorIo.open(
            device.toString(), FileDescriptorIo.O_RDWR | FileDescriptorIo.O_CLOEXEC, 0);
    try (CommandRing ring = new CommandRing(1)) {
      arguments.accept(ring.prepare(target, command, 0));
      int[] outcome = new int[1];
      while (!ring.poll((userData, result) -> outcome[0] = result)) {
        ring.enter(1, ENTER_GETEVENTS);
      }
      if (outcome[0] < 0) {
        throw new SyscallException(
            "command 0x%x on".formatted(command), device.toString(), -outcome[0]);
      }
    } finally {
      FileDescriptorIo.close(target);
    }
  }

  /** Readable while there are completions. */
  public int descriptor() {
    return fd;
  }

  /** Queues a command. Put its arguments at the returned buffer's position before the next call. */
  public ByteBuffer prepare(int target, int command, long userData) {
    if (unsubmitted() == layout.sqEntries) {
      throw new IllegalStateException("the submission queue is full");
    }
    int at = (tail++ & (layout.sqEntries - 1)) * SUBMISSION_BYTES;
    submissions.put(at, EMPTY_SUBMISSION).put(at, URING_CMD);
    submissions.putInt(at + 4, target).putInt(at + 8, command).putLong(at + 32, userData);
    return submissions.position(at + ARGUMENTS_OFFSET);
  }

  /** Prepared commands that the kernel has not taken yet. */
  public int unsubmitted() {
    return tail - rings.getInt(layout.sqHead);
  }

  /** Submits without waiting. Under memory pressure some commands stay {@link #unsubmitted}. */
  public void submit() throws SyscallException {
    if (unsubmitted() > 0) {
      enter(0, 0);
    }
  }

  private void enter(int completions, int flags) throws SyscallException {
    rings.putInt(layout.sqTail, tail); // the kernel reads it only inside the call below
    long result = LibC.syscall(IO_URING_ENTER, fd, unsubmitted(), completions, flags, 0, 0);
    int errno = Native.getLastError();
    if (result < 0 && errno != Errno.EINTR && errno != Errno.EAGAIN) {
      throw new SyscallException("io_uring_enter", "descriptor " + fd, errno);
    }
  }

  /** Delivers one completion, or returns false. The receiver may close the ring. */
  public boolean poll(Completions receiver) {
    int head = rings.getInt(layout.cqHead);
    int end = rings.getInt(layout.cqTail);
    VarHandle.acquireFence();
    if (head == end) {
      return false;
    }
    int at = layout.cqArray + (head & (layout.cqEntries - 1)) * COMPLETION_BYTES;
    long userData = rings.getLong(at);
    int result = rings.getInt(at + Long.BYTES);
    VarHandle.releaseFence();
    rings.putInt(layout.cqHead, head + 1);
    receiver.completed(userData, result);
    return true;
  }

  /** The kernel cancels the commands in flight. */
  @Override
  public void close() {
    arena.close();
    LibC.close(fd);
  }
}
