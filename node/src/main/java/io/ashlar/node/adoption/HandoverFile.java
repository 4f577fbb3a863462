package io.ashlar.node.adoption;

import io.ashlar.model.Invariants;
import io.ashlar.node.disk.CheckedLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The disks of one adopted pool, in the state directory. It is named {@code adopting-CLASS} while
 * the labels change, and {@code adopted-CLASS} afterwards. Blocking.
 *
 * <pre>
 * ashlar adoption 1
 * node old-name                        a node that the labels may name
 * disk 0123456789abcdef 17 /dev/sdc    its LSN when it was taken, and its path
 * crc32c 89abcdef
 * </pre>
 */
record HandoverFile(List<String> labels, List<Entry> disks) {
  private static final String HEAD = "ashlar adoption 1";

  record Entry(long id, long lsn, Path path) {}

  byte[] encode() {
    List<String> lines = new ArrayList<>();
    labels.forEach(it -> lines.add("node " + it));
    disks.forEach(it -> lines.add("disk %016x %s %s".formatted(it.id, it.lsn, it.path)));
    return CheckedLines.write(HEAD, lines);
  }

  /**
   * @throws IllegalArgumentException if it is corrupt
   */
  static HandoverFile decode(byte[] content) {
    List<String> labels = new ArrayList<>();
    List<Entry> disks = new ArrayList<>();
    for (String line : CheckedLines.read(content, HEAD)) {
      if (line.startsWith("node ")) {
        labels.add(CheckedLines.after("node ", line));
        continue;
      }
      String[] fields = CheckedLines.after("disk ", line).split(" ", 3);
      Invariants.require(fields.length == 3, "unexpected line '%s'", line);
      disks.add(
          new Entry(
              Long.parseUnsignedLong(fields[0], 16),
              Long.parseLong(fields[1]),
              Path.of(fields[2])));
    }
    return new HandoverFile(labels, disks);
  }

  static Optional<HandoverFile> read(Path file) throws IOException {
    try {
      return Optional.of(decode(Files.readAllBytes(file)));
    } catch (NoSuchFileException absent) {
      return Optional.empty();
    } catch (IllegalArgumentException corrupt) {
      throw new IOException(file + " is corrupt: " + corrupt.getMessage(), corrupt);
    }
  }
}
