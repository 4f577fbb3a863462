package io.ashlar.cli.internal.preflight;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Predicts the front-end that a node daemon would select, without loading a module as it does.
 *
 * @param root of the machine's file system
 * @param release of its kernel
 */
record FrontEndCheck(Path root, String release) {
  Check run(String subject) {
    String frontEnd = hasUblk() ? "ublk" : isAtLeast(6, 1) && hasModule("nbd") ? "nbd" : "fuse";
    return Check.advised(
        subject,
        "front-end",
        !frontEnd.equals("fuse") || isAtLeast(6, 9),
        frontEnd,
        "No front-end here survives a node daemon restart. Install the nbd kernel module (Linux 6.1"
            + " or newer), or use Linux 6.9 or newer.");
  }

  /** Online resize came with 6.16, and the daemon avoids 6.17. */
  private boolean hasUblk() {
    return (isAtLeast(6, 18) || (isAtLeast(6, 16) && !isAtLeast(6, 17)))
        && hasModule("ublk_drv")
        && !contains("proc/sys/kernel/io_uring_disabled", "2");
  }

  private boolean isAtLeast(int major, int minor) {
    return Check.isAtLeast(release, major, minor);
  }

  private boolean hasModule(String name) {
    return Files.exists(root.resolve("sys/module/" + name))
        || contains("lib/modules/" + release + "/modules.dep", "/" + name + ".ko");
  }

  private boolean contains(String file, String text) {
    try {
      return Files.readString(root.resolve(file)).contains(text);
    } catch (IOException missing) {
      return false;
    }
  }
}
