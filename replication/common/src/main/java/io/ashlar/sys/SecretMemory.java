package io.ashlar.sys;

import com.sun.jna.Native;
import com.sun.jna.Pointer;

/**
 * Secrets in memory that is a file descriptor, so that another process can keep them without
 * reading them. On Linux 5.14 and newer (memfd_secret(2)) these pages are in no other address
 * space, not the kernel's either, and never swapped out; elsewhere they are those of
 * memfd_create(2), which may be. Any thread.
 */
public final class SecretMemory {
  /** The same number on all architectures that we run on. */
  private static final long MEMFD_SECRET = 447;

  private static final int O_CLOEXEC = 02000000;
  private static final int MFD_CLOEXEC = 1;
  private static final int PROT_READ_WRITE = 3;
  private static final int MAP_SHARED = 1;
  private static final long MAP_FAILED = -1;

  private SecretMemory() {}

  /** Puts a secret, a page at most, into new memory; the caller closes the descriptor. */
  public static int hold(byte[] secret) throws SyscallException {
    int fd = (int) LibC.syscall(MEMFD_SECRET, O_CLOEXEC, 0, 0, 0, 0, 0);
    if (fd < 0) {
      fd = LibC.memfd_create("ashlar", MFD_CLOEXEC);
    }
    if (fd < 0 || LibC.ftruncate(fd, DirectMemory.PAGE_BYTES) != 0) {
      throw new SyscallException("memfd_create", "", Native.getLastError());
    }
    long address = map(fd);
    new Pointer(address).write(0, secret, 0, secret.length);
    LibC.munmap(address, DirectMemory.PAGE_BYTES);
    return fd;
  }

  /** Reads so many bytes of what {@link #hold} has put there; the descriptor stays open. */
  public static byte[] read(int fd, int lengthBytes) throws SyscallException {
    long address = map(fd);
    byte[] secret = new Pointer(address).getByteArray(0, lengthBytes);
    LibC.munmap(address, DirectMemory.PAGE_BYTES);
    return secret;
  }

  public static void close(int fd) {
    LibC.close(fd);
  }

  private static long map(int fd) throws SyscallException {
    long address = LibC.mmap(0, DirectMemory.PAGE_BYTES, PROT_READ_WRITE, MAP_SHARED, fd, 0);
    if (address == MAP_FAILED) {
      throw new SyscallException("mmap", "a secret", Native.getLastError());
    }
    return address;
  }
}
