package io.ashlar.node.frontend.queue;

import io.ashlar.sys.DeviceNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The kernel's count of a device's requests. Reading it takes no lock of the device, so it works
 * while the device hangs.
 *
 * @param completed only its change has a meaning
 */
public record KernelQueue(boolean busy, long completed) {
  /** Empty if the device node or the device is gone. */
  public static Optional<KernelQueue> of(Path node) {
    try {
      Path stat = Path.of("/sys/dev/block", DeviceNodes.numberOf(node).toString(), "stat");
      return Optional.of(parse(Files.readString(stat)));
    } catch (IOException gone) {
      return Optional.empty();
    }
  }

  /** Documentation/block/stat.rst: reads, writes, in flight, discards and flushes. */
  static KernelQueue parse(String stat) {
    String[] fields = stat.strip().split(" +", -1);
    long completed = 0;
    for (int field : new int[] {0, 4, 11, 15}) {
      completed += Long.parseUnsignedLong(fields[field]);
    }
    return new KernelQueue(!fields[8].equals("0"), completed);
  }
}
