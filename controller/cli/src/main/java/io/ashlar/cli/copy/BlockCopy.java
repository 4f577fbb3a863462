package io.ashlar.cli.copy;

import io.ashlar.cli.view.ProgressLine;
import io.ashlar.sys.FileDescriptorIo;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Makes one block device equal to another by writing only the pieces that differ. That keeps a thin
 * volume thin, and makes a repeated pass cheap. Direct I/O keeps the page cache out of the
 * comparison.
 */
public final class BlockCopy {
  private static final int CHUNK_BYTES = 4 << 20;

  private static final int PIECE_BYTES = 64 << 10;

  private final ByteBuffer wanted = buffer();
  private final ByteBuffer found = buffer();
  private final Path source;
  private final Path target;
  private final ProgressLine progress;

  public BlockCopy(Path source, Path target, ProgressLine progress) {
    this.source = source;
    this.target = target;
    this.progress = progress;
  }

  private static ByteBuffer buffer() {
    return Arena.ofAuto().allocate(CHUNK_BYTES, PIECE_BYTES).asByteBuffer();
  }

  /** Partition tables and some file systems are unreadable with another sector size. */
  public void requireSameSectorSize() throws IOException, InterruptedException {
    String sourceSize = sectorSize(source);
    String targetSize = sectorSize(target);
    if (!sourceSize.equals(targetSize)) {
      throw new IOException(
          "the old volume has sectors of %s bytes and the new one of %s. Start over with --sector-size %s"
              .formatted(sourceSize, targetSize, sourceSize));
    }
  }

  private static String sectorSize(Path device) throws IOException, InterruptedException {
    List<String> output = new ArrayList<>();
    Tool.run(
        List.of("blockdev", "--getss", device.toAbsolutePath().toString()), Set.of(), output::add);
    return output.getFirst();
  }

  /** Reads back what it writes, so a source at rest has also been verified when this returns. */
  public void copy() throws IOException {
    try (Device from = Device.open(source, FileDescriptorIo.O_RDONLY);
        Device to = Device.open(target, FileDescriptorIo.O_RDWR)) {
      long size = from.size();
      if (to.size() < size) {
        throw new IOException(
            "the old volume has %d bytes and the new one only %d. Start over with --size %d"
                .formatted(size, to.size(), size));
      }
      for (long position = 0; position < size; position += CHUNK_BYTES) {
        int length = (int) Math.min(CHUNK_BYTES, size - position);
        from.read(wanted.slice(0, length), position);
        to.read(found.slice(0, length), position);
        if (!isEqual(0, length)) {
          writeDifferences(to, position, length);
          to.read(found.slice(0, length), position);
          if (!isEqual(0, length)) {
            throw new IOException("the copy differs from the source after offset " + position);
          }
        }
        progress.transfer("compared", position + length, size);
      }
      FileDescriptorIo.fsync(to.fd(), target.toString());
    }
  }

  /** One write for each run of differing pieces. */
  private void writeDifferences(Device to, long position, int length) throws IOException {
    int start = 0;
    while (start < length) {
      int end = start;
      while (end < length && !isEqual(end, Math.min(PIECE_BYTES, length - end))) {
        end = Math.min(end + PIECE_BYTES, length);
      }
      to.write(wanted.slice(start, end - start), position + start);
      start = end + PIECE_BYTES;
    }
  }

  private boolean isEqual(int offset, int length) {
    return wanted.slice(offset, length).equals(found.slice(offset, length));
  }

  private record Device(Path path, int fd) implements AutoCloseable {
    static Device open(Path path, int mode) throws IOException {
      return new Device(
          path, FileDescriptorIo.open(path.toString(), mode | FileDescriptorIo.O_DIRECT, 0));
    }

    long size() throws IOException {
      return FileDescriptorIo.fileSize(fd, path.toString());
    }

    void read(ByteBuffer into, long position) throws IOException {
      check("read", position, FileDescriptorIo.read(fd, into, position));
    }

    void write(ByteBuffer from, long position) throws IOException {
      check("write", position, FileDescriptorIo.write(fd, from, position));
    }

    private void check(String call, long position, int errno) throws IOException {
      if (errno != 0) {
        throw new IOException(
            "cannot %s %s at offset %d: errno %d".formatted(call, path, position, errno));
      }
    }

    @Override
    public void close() {
      FileDescriptorIo.close(fd);
    }
  }
}
