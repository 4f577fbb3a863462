package io.ashlar.node.pool;

import io.ashlar.disk.DiskRefusedException;
import io.ashlar.node.mount.ChildProcess;
import io.ashlar.store.StoreOpenException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Names and erases the signatures of other formats with wipefs(8), which knows where each keeps
 * them. The store itself checks and zeroes only the first and the last MiB. Blocking.
 */
final class Signatures {
  private static final Logger LOG = LoggerFactory.getLogger(Signatures.class);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private Signatures() {}

  /** For a disk without an intact label of Ashlar's. */
  static void requireNone(Path disk) throws DiskRefusedException {
    List<String> found = on(disk);
    if (!found.isEmpty()) {
      throw new DiskRefusedException(
          disk,
          "it holds foreign data (%s); if that data may be lost, use \"ashlar disk add --erase\""
              .formatted(String.join(", ", found)));
    }
  }

  /** The store's own judgement of a device. */
  interface Look {
    void run() throws IOException;
  }

  /** Adds wipefs's judgement to it. A device that is in use keeps that as its reason. */
  static void look(Path device, Look byStore) throws IOException {
    try {
      byStore.run();
    } catch (StoreOpenException refused) {
      requireNoneIfUnlabelled(device);
      throw refused;
    }
    requireNoneIfUnlabelled(device);
  }

  private static void requireNoneIfUnlabelled(Path device) throws DiskRefusedException {
    if (Sighting.at(device).label().isEmpty()) {
      requireNone(device);
    }
  }

  /** Unlike blkid, wipefs also lists signatures that contradict each other. */
  private static List<String> on(Path disk) {
    try {
      return ChildProcess.require(
              TIMEOUT,
              List.of("wipefs", "--noheadings", "--output", "TYPE,LABEL", "--", disk.toString()))
          .output()
          .lines()
          .filter(line -> !line.isBlank() && !line.matches("ocfs +ashlar-.*"))
          .map(line -> line.strip().split(" ", 2)[0])
          .distinct()
          .toList();
    } catch (IOException failed) {
      // The store's own check still refuses the disk, and reports an I/O error better.
      LOG.warn("event=signatures_not_read path={} reason=\"{}\"", disk, failed.getMessage());
      return List.of();
    }
  }

  /** The caller holds the disk exclusively, which wipefs would object to without --force. */
  static void erase(Path disk) throws IOException {
    var _ =
        ChildProcess.require(
            TIMEOUT, List.of("wipefs", "--all", "--force", "--quiet", "--", disk.toString()));
  }
}
