package io.ashlar.sys;

import com.sun.jna.Native;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Memory shared with a driver through mmap(2). */
public final class SharedMapping {
  private static final int PROT_READ = 1;
  private static final int PROT_READ_WRITE = 3;
  private static final int SHARED_POPULATE = 1 | 0x8000;

  private SharedMapping() {}

  /** Maps a range until the arena is closed. */
  @SuppressWarnings("restricted") // mmap returns a bare address
  public static MemorySegment map(
      Arena arena, int fd, long offset, long lengthBytes, boolean writable)
      throws SyscallException {
    long address =
        LibC.mmap(
            0, lengthBytes, writable ? PROT_READ_WRITE : PROT_READ, SHARED_POPULATE, fd, offset);
    if (address == -1) {
      int errno = Native.getLastError();
      throw new SyscallException("mmap", "descriptor " + fd, errno);
    }
    return MemorySegment.ofAddress(address)
        .reinterpret(lengthBytes, arena, _ -> LibC.munmap(address, lengthBytes));
  }

  /** A view in host byte order. */
  public static ByteBuffer view(MemorySegment memory) {
    return memory.asByteBuffer().order(ByteOrder.nativeOrder());
  }
}
