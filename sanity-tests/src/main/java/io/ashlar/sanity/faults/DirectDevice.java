package io.ashlar.sanity.faults;

import io.ashlar.sys.FileDescriptorIo;
import io.ashlar.sys.SyscallException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * A block device, opened past the page cache (O_DIRECT of open(2)), so that an answer comes from
 * the volume. Buffers are those of {@link #buffer}. Any thread.
 */
final class DirectDevice implements AutoCloseable {

  private final int descriptor;

  DirectDevice(Path device) throws SyscallException {
    int flags = FileDescriptorIo.O_RDWR | FileDescriptorIo.O_DIRECT | FileDescriptorIo.O_CLOEXEC;
    descriptor = FileDescriptorIo.open(device.toString(), flags, 0);
  }

  /** A buffer of so many blocks, aligned as O_DIRECT wants it. */
  static ByteBuffer buffer(int blocks) {
    return ByteBuffer.allocateDirect((blocks + 1) * Ledger.BLOCK_BYTES)
        .alignedSlice(Ledger.BLOCK_BYTES);
  }

  /** Fills the buffer up to its limit. */
  void read(ByteBuffer into, int block) throws IOException {
    check("read", FileDescriptorIo.read(descriptor, into, offset(block)));
  }

  /** Writes the buffer up to its limit. */
  void write(ByteBuffer from, int block) throws IOException {
    check("write", FileDescriptorIo.write(descriptor, from, offset(block)));
  }

  void flush() throws IOException {
    check("fdatasync", FileDescriptorIo.fdatasync(descriptor));
  }

  private static long offset(int block) {
    return (long) block * Ledger.BLOCK_BYTES;
  }

  private static void check(String call, int errno) throws IOException {
    if (errno != 0) {
      throw new IOException(call + " failed with errno " + errno);
    }
  }

  @Override
  public void close() {
    FileDescriptorIo.close(descriptor);
  }
}
