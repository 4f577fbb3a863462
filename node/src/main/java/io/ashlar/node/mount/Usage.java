package io.ashlar.node.mount;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** How full a mounted file system is; asked by a child process. */
public record Usage(
    long totalBytes,
    long usedBytes,
    long availableBytes,
    long inodes,
    long usedInodes,
    long freeInodes) {

  private static final String FORMAT = "%S %b %f %a %c %d";
  private static final int FIELDS = 6;

  /** As statfs(2) at this path. */
  public static Usage of(Duration limit, Path path) throws IOException {
    List<String> command = List.of("stat", "-f", "-c", FORMAT, "--", path.toString());
    String[] fields = ChildProcess.require(limit, command).output().strip().split(" ");
    if (fields.length != FIELDS) {
      throw new IOException("stat -f " + path + " said '" + String.join(" ", fields) + "'");
    }
    return parse(fields);
  }

  /** With one child for all paths. Omits those that cannot be read. */
  public static Map<String, Usage> ofAll(Duration limit, Collection<String> paths)
      throws IOException {
    List<String> command = new ArrayList<>(List.of("stat", "-f", "-c", FORMAT + " %n", "--"));
    command.addAll(paths);
    Map<String, Usage> found = new HashMap<>();
    for (String line : ChildProcess.run(limit, command).output().lines().toList()) {
      String[] fields = line.split(" ", FIELDS + 1);
      if (fields.length > FIELDS && paths.contains(fields[FIELDS])) {
        found.put(fields[FIELDS], parse(fields));
      }
    }
    return found;
  }

  private static Usage parse(String[] fields) {
    long blockBytes = Long.parseLong(fields[0]);
    long blocks = Long.parseLong(fields[1]);
    long free = Long.parseLong(fields[2]);
    long available = Long.parseLong(fields[3]);
    long inodes = Long.parseLong(fields[4]);
    long freeInodes = Long.parseLong(fields[5]);
    return new Usage(
        blocks * blockBytes,
        (blocks - free) * blockBytes,
        available * blockBytes,
        inodes,
        inodes - freeInodes,
        freeInodes);
  }
}
