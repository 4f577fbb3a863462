package io.ashlar.cli.preflight;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Predicts the front-end that a node daemon would select, without loading a module as it does.
 *
 * @param root of the machine's file system
 * @param release of its kernel
 */
record FrontEndCheck(Path root, String release) {
  private static final int CAP_SYS_MODULE = 16;

  Check run(String subject) {
    boolean drivers = !isSysReadOnly();
    String frontEnd =
        drivers && hasUblk() ? "ublk" : drivers && allowsNbd() && hasNbd() ? "nbd" : "fuse";
    if (frontEnd.equals("fuse") && drivers && allowsNbd() && isInstalled("nbd")) {
      return Check.advised(
          subject,
          "front-end",
          false,
          frontEnd,
          "The nbd module is installed, but Ashlar may not load it. Have the host load it at boot;"
              + " on Talos, add it to machine.kernel.modules.");
    }
    return Check.advised(
        subject,
        "front-end",
        !frontEnd.equals("fuse") || isAtLeast(6, 9),
        frontEnd,
        "A crash of the node daemon would break this node's mounts; a graceful restart keeps them."
            + " Use Linux 6.9 or newer, or Linux 5.10 or newer with the nbd module and a writable"
            + " /sys.");
  }

  /** As in kind. The last mount on a path hides the others. */
  private boolean isSysReadOnly() {
    List<String> mounts =
        read("proc/self/mounts").lines().filter(it -> it.contains(" /sys sysfs ")).toList();
    return !mounts.isEmpty() && mounts.getLast().contains(" sysfs ro");
  }

  /** I/O on a stalled volume waits uninterruptibly, whichever front-end serves it. */
  Check stalls(String subject) {
    boolean panics = isSet("hung_task_panic") && isSet("hung_task_timeout_secs");
    return Check.advised(
        subject,
        "hung-tasks",
        !panics,
        panics ? "the kernel panics" : "no panic",
        "A volume that stalls for long would reboot this node. Set the sysctl"
            + " kernel.hung_task_panic to 0.");
  }

  /** Online resize came with 6.16, and the daemon avoids 6.17. */
  private boolean hasUblk() {
    return (isAtLeast(6, 18) || (isAtLeast(6, 16) && !isAtLeast(6, 17)))
        && hasModule("ublk_drv")
        && !read("proc/sys/kernel/io_uring_disabled").contains("2");
  }

  /**
   * The daemon asks the loaded driver instead, and so also accepts a backport to an older kernel.
   */
  private boolean allowsNbd() {
    return isAtLeast(5, 14) || (isAtLeast(5, 10) && !isAtLeast(5, 13));
  }

  /** With this alias the host loads the module for a netlink lookup, which needs no capability. */
  private boolean hasNbd() {
    return hasModule("nbd")
        || (!isSet("modules_disabled")
            && read("lib/modules/" + release + "/modules.alias").contains("-family-nbd "));
  }

  private boolean isAtLeast(int major, int minor) {
    return Check.isAtLeast(release, major, minor);
  }

  private boolean hasModule(String name) {
    return Files.exists(root.resolve("sys/module/" + name))
        || (isInstalled(name) && mayLoadModules());
  }

  private boolean isInstalled(String module) {
    return read("lib/modules/" + release + "/modules.dep").contains("/" + module + ".ko");
  }

  /** The bounding set is what a daemon would get here as root. */
  private boolean mayLoadModules() {
    Matcher set = Pattern.compile("CapBnd:\\s*(\\p{XDigit}+)").matcher(read("proc/self/status"));
    return !isSet("modules_disabled")
        && (!set.find() || new BigInteger(set.group(1), 16).testBit(CAP_SYS_MODULE));
  }

  private boolean isSet(String sysctl) {
    return read("proc/sys/kernel/" + sysctl).strip().matches("[1-9][0-9]*");
  }

  /** Empty if it is missing. By lines, because a sysctl yields only to its first read. */
  private String read(String file) {
    try {
      return String.join("\n", Files.readAllLines(root.resolve(file)));
    } catch (IOException missing) {
      return "";
    }
  }
}
