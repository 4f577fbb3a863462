package io.ashlar.node.mount;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds file systems that the kernel has shut down after errors. The mount table never shows that
 * for xfs, and for ext4 only on recent kernels. The probes read the cached root inode, so they also
 * return while the device is stalled.
 */
public final class ShutdownProbe {
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final String EIO = "Input/output error";

  private ShutdownProbe() {}

  /** The device numbers of those that are shut down. One child per file system type if none is. */
  public static Set<String> shutDown(List<MountEntry> mounts) throws IOException {
    Set<String> devices = new HashSet<>();
    for (FileSystemKind kind : FileSystemKind.values()) {
      Map<String, MountEntry> perDevice = new HashMap<>();
      mounts.stream()
          .filter(entry -> entry.fsType().equals(kind.type()))
          .forEach(entry -> perDevice.putIfAbsent(entry.device(), entry));
      bisect(kind, List.copyOf(perDevice.values()), devices);
    }
    return devices;
  }

  private static void bisect(FileSystemKind kind, List<MountEntry> mounts, Set<String> devices)
      throws IOException {
    if (mounts.isEmpty() || !anyFails(kind, mounts)) {
      return;
    }
    if (mounts.size() == 1) {
      devices.add(mounts.getFirst().device());
      return;
    }
    int half = mounts.size() / 2;
    bisect(kind, mounts.subList(0, half), devices);
    bisect(kind, mounts.subList(half, mounts.size()), devices);
  }

  /** After a shutdown xfs fails stat(2). ext4 does not, but fails getxattr(2), which %C calls. */
  private static boolean anyFails(FileSystemKind kind, List<MountEntry> mounts) throws IOException {
    String format = kind == FileSystemKind.XFS ? "%F" : "%C";
    List<String> command = new ArrayList<>(List.of("stat", "-c", format, "--"));
    mounts.forEach(entry -> command.add(entry.mountPoint()));
    return ChildProcess.run(LIMIT, command).errors().lines().anyMatch(line -> line.endsWith(EIO));
  }
}
