package io.ashlar.node.iscsi;

import static io.ashlar.model.Blocks.BLOCK_BYTES;
import static io.ashlar.sys.FileDescriptorIo.O_CLOEXEC;
import static io.ashlar.sys.FileDescriptorIo.O_DIRECT;
import static io.ashlar.sys.FileDescriptorIo.O_RDWR;

import io.ashlar.node.mount.ChildProcess;
import io.ashlar.sys.FileDescriptorIo;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;

/** The relay's own access to the device, open for the life of the process. Thread-safe. */
final class ExportedDevice {
  private static final Duration TIMEOUT = Duration.ofHours(1);

  private final String path;
  private final int fd;
  private final int sectorBytes;
  private volatile boolean unreadable;

  ExportedDevice(Path device) throws IOException {
    path = device.toAbsolutePath().toString();
    fd = FileDescriptorIo.open(path, O_RDWR | O_DIRECT | O_CLOEXEC, 0);
    sectorBytes =
        Integer.parseInt(
            ChildProcess.require(TIMEOUT, List.of("blockdev", "--getss", path)).output().strip());
  }

  int sectorBytes() {
    return sectorBytes;
  }

  long sizeBytes() throws IOException {
    return FileDescriptorIo.deviceSize(fd, path);
  }

  /** A fenced volume fails every read. Several places are tried, since one block may be lost. */
  boolean isReadable() throws IOException {
    long blocks = sizeBytes() / BLOCK_BYTES;
    try (Arena arena = Arena.ofConfined()) {
      ByteBuffer buffer = arena.allocate(BLOCK_BYTES, BLOCK_BYTES).asByteBuffer();
      boolean readable =
          LongStream.of(0, blocks / 2, blocks - 1)
              .anyMatch(
                  block -> FileDescriptorIo.read(fd, buffer.clear(), block * BLOCK_BYTES) == 0);
      unreadable = !readable;
      return readable;
    }
  }

  /** Whether the block that holds this sector can be read. */
  boolean isReadable(long sector) {
    try (Arena arena = Arena.ofConfined()) {
      ByteBuffer buffer = arena.allocate(BLOCK_BYTES, BLOCK_BYTES).asByteBuffer();
      return FileDescriptorIo.read(fd, buffer, sector * sectorBytes / BLOCK_BYTES * BLOCK_BYTES)
          == 0;
    }
  }

  /** The last result of {@link #isReadable()}. */
  boolean wasUnreadable() {
    return unreadable;
  }

  /** Synchronized, so that a command's retry on a new connection cannot overtake the original. */
  synchronized boolean discard(long sector, long sectors) {
    return FileDescriptorIo.discardDevice(fd, sector * sectorBytes, sectors * sectorBytes) == 0;
  }

  synchronized boolean zero(long sector, long sectors) throws IOException {
    List<String> command =
        List.of(
            "blkdiscard",
            "--force",
            "--zeroout",
            "--offset=" + sector * sectorBytes,
            "--length=" + sectors * sectorBytes,
            path);
    return ChildProcess.run(TIMEOUT, command).isOk();
  }

  void flush() throws IOException {
    FileDescriptorIo.fsync(fd, path);
  }
}
