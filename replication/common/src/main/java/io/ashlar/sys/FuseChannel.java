package io.ashlar.sys;

import com.sun.jna.Native;
import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One descriptor of a FUSE connection: the one that was mounted, or a clone of it. A request is
 * answered on the channel on which it was read. Any thread may write; one thread reads.
 *
 * <p>Closing the last descriptor of a connection, in whichever process, aborts it: all requests
 * then fail. Closing a clone aborts the requests that were read from it.
 */
public final class FuseChannel implements AutoCloseable {
  /** What a non-blocking {@link #read} returns when no request is queued. */
  public static final int RETRY = 0;

  /** What {@link #read} answers when the file system was unmounted or aborted. */
  public static final int UNMOUNTED = -1;

  private static final String DEVICE = "/dev/fuse";
  private static final int O_RDWR = 2;
  private static final int O_NONBLOCK = 04000;
  private static final int F_SETFL = 4;
  private static final int O_CLOEXEC = 02000000;
  private static final int ENOENT = 2;
  private static final int ENODEV = 19;
  private static final int ENOTCONN = 107;
  private static final long MS_NOSUID = 2;
  private static final long MS_NODEV = 4;

  /** {@code FUSE_DEV_IOC_CLONE} of linux/fuse.h. */
  private static final long CLONE = 0x8004E500L;

  private final int fd;
  private final AtomicBoolean closed = new AtomicBoolean();

  private FuseChannel(int fd) {
    this.fd = fd;
  }

  /** Opens a new, unmounted descriptor. The caller closes it. */
  public static FuseChannel open() throws IOException {
    int fd = LibC.open(DEVICE, O_RDWR | O_CLOEXEC, 0);
    if (fd < 0) {
      throw new SyscallException("open", DEVICE, Native.getLastError());
    }
    return new FuseChannel(fd);
  }

  /** Takes over a descriptor that another process handed to us. */
  public static FuseChannel ofDescriptor(int fd) {
    return new FuseChannel(fd);
  }

  public int descriptor() {
    return fd;
  }

  /**
   * Mounts a file system of type {@code fuse} that this descriptor serves. Returns before the
   * kernel's first request was answered. Mounts stack: the caller makes sure the place is free.
   *
   * @param source shown in the mount table
   */
  public void mount(String source, Path target, int readBytesMax) throws IOException {
    String data =
        "fd=%d,rootmode=40000,user_id=0,group_id=0,allow_other,max_read=%d"
            .formatted(fd, readBytesMax);
    int result = FuseNative.mount(source, target.toString(), "fuse", MS_NOSUID | MS_NODEV, data);
    if (result < 0) {
      throw new SyscallException("mount", target.toString(), Native.getLastError());
    }
  }

  /** Another queue of the same connection. The caller closes it. */
  public FuseChannel cloneChannel() throws IOException {
    FuseChannel clone = open();
    ByteBuffer argument = ByteBuffer.allocateDirect(4).order(ByteOrder.nativeOrder()).putInt(0, fd);
    try {
      if (LibC.ioctl(clone.fd, CLONE, DirectMemory.addressOf(argument)) < 0) {
        int errno = Native.getLastError();
        clone.close();
        throw new SyscallException("FUSE_DEV_IOC_CLONE", DEVICE, errno);
      }
      return clone;
    } finally {
      Reference.reachabilityFence(argument);
    }
  }

  /** Sets whether {@link #read} waits. The mode is shared by every process with this descriptor. */
  public void setBlocking(boolean blocking) throws IOException {
    long result =
        Syscalls.call(Architecture.CURRENT.fcntl, fd, F_SETFL, blocking ? 0 : O_NONBLOCK, 0, 0);
    if (result < 0) {
      throw new SyscallException("fcntl", DEVICE, (int) -result);
    }
  }

  /**
   * Reads one request. In blocking mode, waits until there is one.
   *
   * @return its length, {@link #RETRY} or {@link #UNMOUNTED}
   * @throws IOException for any other failure, which is final
   */
  public int read(long address, int capacityBytes) throws IOException {
    if (closed.get()) {
      return UNMOUNTED;
    }
    long count;
    do {
      count = Syscalls.call(Architecture.CURRENT.read, fd, address, capacityBytes, 0, 0);
    } while (count == -ENOENT); // that request was interrupted, but others may be queued

    if (count >= 0) {
      return (int) count;
    }
    int errno = (int) -count;
    return switch (errno) {
      case Errno.EAGAIN -> RETRY;
      case ENODEV, ENOTCONN -> UNMOUNTED;
      default -> throw new SyscallException("read", DEVICE, errno);
    };
  }

  /**
   * Writes one answer or notification, gathered from the vectors.
   *
   * @return false if nobody waits for it any more, or the kernel does not know what it is about; or
   *     this is closed, and the descriptor perhaps another file's
   * @throws IOException for any other failure
   */
  public boolean write(IoVectors vectors) throws IOException {
    if (closed.get()) {
      return false;
    }
    return accepted(
        Syscalls.call(Architecture.CURRENT.writev, fd, vectors.address(), vectors.count(), 0, 0));
  }

  /**
   * Writes several replies with one system call where possible. Does nothing once closed.
   *
   * @throws IOException for the first failure as in {@link #write}, after attempting all
   */
  public void writeAll(List<IoVectors> replies) throws IOException {
    if (closed.get()) {
      return;
    }
    long[] results = new long[replies.size()];
    BatchedWrites.ofThread().write(fd, replies, results);
    for (long result : results) {
      var _ = accepted(result);
    }
  }

  private static boolean accepted(long count) throws SyscallException {
    if (count < 0 && count != -ENOENT && count != -ENODEV && count != -ENOTCONN) {
      throw new SyscallException("write", DEVICE, (int) -count);
    }
    return count >= 0;
  }

  /** Once: a later call does nothing. */
  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      var _ = LibC.close(fd);
    }
  }
}
