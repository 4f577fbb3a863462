package io.ashlar.node.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** ext4 discards in the background after a commit, and an unmount drops what is still queued. */
public final class PendingDiscards {
  private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(90);
  private static final Duration POLL = Duration.ofMillis(50);
  private static final int POLLS_MAX = 100;

  /** Fields of a block device's stat file. */
  private static final int IN_FLIGHT = 8;

  private static final int DISCARDS = 11;

  private PendingDiscards() {}

  /** Commits the latest deletions, and waits a few seconds at most for their discards. */
  public static void drain(MountEntry mount) throws IOException {
    if (!mount.fsType().equals(FileSystemKind.EXT4.type())
        || mount.isFileSystemReadOnly()
        || !mount.superOptions().contains("discard")) {
      return;
    }
    // A write error must not prevent the unmount.
    var _ = ChildProcess.run(SYNC_TIMEOUT, List.of("sync", "-f", "--", mount.mountPoint()));
    Path file = Path.of("/sys/dev/block", mount.device(), "stat");
    String discards = "";
    for (int poll = 0; poll < POLLS_MAX; poll++) {
      String[] stat = Files.readString(file).strip().split(" +", -1);
      if (stat[IN_FLIGHT].equals("0") && stat[DISCARDS].equals(discards)) {
        return;
      }
      discards = stat[DISCARDS];
      try {
        Thread.sleep(POLL);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }
}
