package io.ashlar.node.gateway;

import io.ashlar.control.v1.ShareClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Ganesha's list of the clients that may reclaim their state: directories named ADDRESS-(ID). */
final class RecoveryRecords {
  private RecoveryRecords() {}

  /**
   * Prepares the list for a server start. Fenced clients must not reclaim, and lost ones would
   * prolong the grace period.
   */
  static void prepare(Path root, List<ShareClient> clients) throws IOException {
    Path current = root.resolve("v4recov");
    // Ganesha deletes these when it starts, and would forget them if it failed during grace again.
    for (Path record : list(root.resolve("v4old"))) {
      Path target = current.resolve(record.getFileName());
      if (Files.exists(target)) {
        delete(record);
      } else {
        Files.move(record, target);
      }
    }
    List<String> prefixes =
        clients.stream()
            .filter(client -> !client.getUnreachable())
            .map(client -> LoopbackAddresses.ofClient(client) + "-")
            .toList();
    for (Path record : list(current)) {
      String name = record.getFileName().toString().replaceFirst("^::ffff:", "");
      if (prefixes.stream().noneMatch(name::startsWith)) {
        delete(record);
      }
    }
  }

  private static List<Path> list(Path directory) throws IOException {
    if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.toList();
    }
  }

  private static void delete(Path tree) throws IOException {
    for (Path child : list(tree)) {
      delete(child);
    }
    Files.delete(tree);
  }
}
