package io.ashlar.node.mount;

import io.ashlar.sys.DeviceNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Read-only loop devices on top of a volume's device. A node names each. Loop numbers are reused,
 * so each loop is bound through a <i>source</i> of its own, a hard link to the device's node, and
 * every operation first checks that the node's loop still has that source.
 */
public final class ReadOnlyLoops {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final int ATTEMPTS = 20;
  private static final String DELETED = " (deleted)";

  private ReadOnlyLoops() {}

  /** The node comes first, so that a crash leaves no loop device without one. */
  public static void create(Path node, Path source, Path device) throws IOException {
    Files.createLink(source, device.toRealPath());
    String sectorBytes = Files.readString(sysfs(device).resolve("queue/logical_block_size"));
    for (int attempt = 1; ; attempt++) {
      String loop = "loop" + DeviceNodes.freeLoop();
      DeviceNodes.ensureBlock(node, DeviceNodes.diskNumber(loop));
      List<String> command =
          List.of(
              "losetup",
              "--read-only",
              "--direct-io=on",
              "--sector-size=" + sectorBytes.strip(),
              "/dev/" + loop,
              source.toString());
      ChildProcess.Result result = ChildProcess.run(TIMEOUT, command);
      if (result.isOk()) {
        String readAhead = Files.readString(sysfs(device).resolve("bdi/read_ahead_kb"));
        PageCache.tune(node, Integer.parseInt(readAhead.strip()) << 10, PageCache.DirtyLimit.LOOSE);
        return;
      }
      boolean takenByAnother = !backingFile(node).isEmpty() && !isBound(node, source);
      if (!takenByAnother || attempt == ATTEMPTS) {
        throw ChildProcess.failure(command, result);
      }
    }
  }

  /** False also if the device was replaced since. */
  public static boolean isOn(Path node, Path source, Path device) {
    try {
      return isBound(node, source)
          && !backingFile(node).endsWith(DELETED)
          && (Files.notExists(source) || Files.isSameFile(source, device));
    } catch (IOException noDevice) {
      return false;
    }
  }

  /** A loop that 0.8.0 has bound has no source, and lies on the device's own node. */
  private static boolean isBound(Path node, Path source) {
    String backing = backingFile(node).replace(DELETED, "");
    Path folder = Files.exists(source) ? source.getParent() : source.getParent().getParent();
    return backing.endsWith("/" + folder.getFileName() + "/" + source.getFileName());
  }

  public static void grow(Path node, Path source, Path device) throws IOException {
    if (isOn(node, source, device)) {
      ChildProcess.require(TIMEOUT, List.of("losetup", "-c", inDev(node)));
    }
  }

  /** An open loop device is released with its last close. */
  public static void release(Path node, Path source) throws IOException {
    if (isBound(node, source)) {
      PageCache.reset(node);
      ChildProcess.require(TIMEOUT, List.of("losetup", "-d", inDev(node)));
    }
  }

  /** losetup cuts a long path short. A container's own /dev may lack the node after a restart. */
  private static String inDev(Path node) throws IOException {
    Path usual = Path.of("/dev").resolve(sysfs(node).toRealPath().getFileName());
    DeviceNodes.ensureBlock(usual, DeviceNodes.numberOf(node));
    return usual.toString();
  }

  /** Empty if the node is missing, or its loop device is unbound. */
  private static String backingFile(Path node) {
    try {
      return Files.readString(sysfs(node).resolve("loop/backing_file")).strip();
    } catch (IOException unbound) {
      return "";
    }
  }

  private static Path sysfs(Path node) throws IOException {
    return Path.of("/sys/dev/block", DeviceNodes.numberOf(node).toString());
  }
}
