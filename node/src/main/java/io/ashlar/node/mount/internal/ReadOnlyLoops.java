package io.ashlar.node.mount.internal;

import io.ashlar.node.mount.ChildProcess;
import io.ashlar.sys.DeviceNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Read-only loop devices on top of a volume's device. A node names each. Loop numbers are reused,
 * so every operation first checks that the node's loop still lies on that device.
 */
public final class ReadOnlyLoops {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final int ATTEMPTS = 20;
  private static final String DELETED = " (deleted)";

  private ReadOnlyLoops() {}

  /** The node comes first, so that a crash leaves no loop device without one. */
  public static void create(Path node, Path device) throws IOException {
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
              device.toString());
      ChildProcess.Result result = ChildProcess.run(TIMEOUT, command);
      if (result.isOk()) {
        String readAhead = Files.readString(sysfs(device).resolve("bdi/read_ahead_kb"));
        PageCache.tune(node, Integer.parseInt(readAhead.strip()) << 10, PageCache.DirtyLimit.LOOSE);
        return;
      }
      boolean takenByAnother = !backingFile(node).isEmpty() && !isOn(node, device);
      if (!takenByAnother || attempt == ATTEMPTS) {
        throw ChildProcess.failure(command, result);
      }
    }
  }

  /** False also if the device's node was deleted, as it is when the device is replaced. */
  public static boolean isOn(Path node, Path device) {
    return backingFile(node).endsWith("/" + device.getFileName());
  }

  public static void grow(Path node, Path device) throws IOException {
    if (isOn(node, device)) {
      ChildProcess.require(TIMEOUT, List.of("losetup", "-c", inDev(node)));
    }
  }

  /** An open loop device is released with its last close. */
  public static void release(Path node, Path device) throws IOException {
    if (isOn(node, device) || backingFile(node).endsWith("/" + device.getFileName() + DELETED)) {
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
