package io.ashlar.node.frontend.fuse;

import io.ashlar.node.mount.ChildProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Grows a loop device on a FUSE file that has a new size already. The kernel's cached file size
 * must grow first, or the device's new area would return errors: a truncate, to which our file
 * responds with its size, updates it.
 */
final class DeviceGrowth {
  private static final Duration LIMIT = Duration.ofSeconds(20);

  private DeviceGrowth() {}

  static void grow(int loop, Path file, long newSizeBytes) throws IOException {
    ChildProcess.require(
        LIMIT, List.of("truncate", "-s", Long.toString(newSizeBytes), file.toString()));
    LoopDevices.refreshSize(loop);
    long sizeBytes = LoopDevices.sizeBytes(loop);
    if (sizeBytes != newSizeBytes) {
      throw new IOException(
          "loop device %d has %d bytes after growing to %d"
              .formatted(loop, sizeBytes, newSizeBytes));
    }
    ChildProcess.require(LIMIT, readLastBlock(loop, newSizeBytes));
  }

  private static List<String> readLastBlock(int loop, long sizeBytes) {
    long last = sizeBytes / LoopDevices.BLOCK_BYTES - 1;
    return List.of(
        "dd",
        "if=/dev/loop" + loop,
        "of=/dev/null",
        "bs=" + LoopDevices.BLOCK_BYTES,
        "skip=" + last,
        "count=1",
        "iflag=direct",
        "status=none");
  }
}
