package io.ashlar.backup.internal;

import io.ashlar.backup.BackupException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A temporary file without a name, so that a crash leaves nothing behind. */
public final class ScratchFile implements AutoCloseable {
  private final Path directory;
  private final FileChannel file;

  public ScratchFile(Path directory) {
    this.directory = directory;
    try {
      Path path = Files.createTempFile(directory, "ashlar-", ".scratch");
      file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
      Files.delete(path);
    } catch (IOException failed) {
      throw failure(failed);
    }
  }

  public void write(long offset, ByteBuffer content) {
    try {
      for (ByteBuffer left = content.slice(); left.hasRemaining(); ) {
        file.write(left, offset + left.position());
      }
    } catch (IOException failed) {
      throw failure(failed);
    }
  }

  public ByteBuffer read(long offset, int bytes) {
    return read(offset, ByteBuffer.allocate(bytes));
  }

  /** Fills the buffer from position 0 to its limit, and returns it flipped. */
  public ByteBuffer read(long offset, ByteBuffer content) {
    try {
      while (content.hasRemaining()) {
        if (file.read(content, offset + content.position()) < 0) {
          throw new EOFException();
        }
      }
      return content.flip();
    } catch (IOException failed) {
      throw failure(failed);
    }
  }

  private BackupException failure(IOException cause) {
    return BackupException.permanent("cannot use scratch space in %s: %s", directory, cause);
  }

  @Override
  public void close() {
    try {
      file.close();
    } catch (IOException failed) {
      throw failure(failed);
    }
  }
}
