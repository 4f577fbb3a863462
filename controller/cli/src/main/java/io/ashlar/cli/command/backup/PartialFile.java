package io.ashlar.cli.command.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file that is being downloaded. Blocks of zeros become holes. It resumes at a checkpoint,
 * because after a power loss its length does not prove that its data was written.
 */
final class PartialFile implements AutoCloseable {
  static final int CHECKPOINT_BYTES = 8 << 20;
  private static final byte[] ZEROS = new byte[4096];

  private final Path data;
  private final Path checkpoint;
  private final String remotePath;
  private final RandomAccessFile file;
  private long length;
  private long durable;

  PartialFile(Path directory, String remotePath) throws IOException {
    this.remotePath = remotePath;
    data = directory.resolve("data");
    checkpoint = directory.resolve("checkpoint");
    durable = readCheckpoint();
    length = durable;
    if (length == 0) {
      Files.deleteIfExists(checkpoint);
      Files.deleteIfExists(data);
    }
    file = new RandomAccessFile(data.toFile(), "rw");
    file.setLength(length);
  }

  /** 0 if it is missing, torn or about another file. */
  private long readCheckpoint() throws IOException {
    if (!Files.exists(checkpoint) || !Files.exists(data)) {
      return 0;
    }
    Matcher saved =
        Pattern.compile("([0-9]{1,18}) " + Pattern.quote(remotePath) + "\n")
            .matcher(new String(Files.readAllBytes(checkpoint), UTF_8));
    long offset = saved.matches() ? Long.parseLong(saved.group(1)) : 0;
    return offset <= Files.size(data) ? offset : 0;
  }

  long length() {
    return length;
  }

  void append(byte[] bytes) throws IOException {
    // First, because XFS preallocates beyond a write that extends the file.
    file.setLength(length + bytes.length);
    for (int from = 0; from < bytes.length; from += ZEROS.length) {
      int count = Math.min(ZEROS.length, bytes.length - from);
      if (!Arrays.equals(bytes, from, from + count, ZEROS, 0, count)) {
        file.seek(length + from);
        file.write(bytes, from, count);
      }
    }
    length += bytes.length;
    if (length - durable >= CHECKPOINT_BYTES) {
      file.getFD().sync();
      durable = length;
      Files.writeString(checkpoint, durable + " " + remotePath + "\n");
    }
  }

  /** Returns the durable file, for the caller to move. */
  Path finish() throws IOException {
    file.getFD().sync();
    close();
    Files.deleteIfExists(checkpoint);
    return data;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
