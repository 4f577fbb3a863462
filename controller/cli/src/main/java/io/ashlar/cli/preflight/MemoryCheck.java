package io.ashlar.cli.preflight;

import io.ashlar.memory.NodeSizing;
import io.ashlar.model.ByteSizes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Compares the node daemon's default heap on this machine with the need of all its disks. */
final class MemoryCheck {
  private static final int SECTOR_BYTES = 512;

  private MemoryCheck() {}

  static Check run(Path root) {
    try {
      Matcher total =
          Pattern.compile("MemTotal: *([0-9]+) kB")
              .matcher(Files.readString(root.resolve("proc/meminfo")));
      return of(
          total.find() ? Long.parseLong(total.group(1)) << 10 : 0,
          disks(root.resolve("sys/block")));
    } catch (IOException | NumberFormatException unreadable) {
      return Check.advised(
          HostChecks.HOST,
          "memory",
          false,
          "cannot read " + unreadable.getMessage(),
          "Mount /proc and /sys.");
    }
  }

  /** Loop, mapper and network devices have no "device" link. */
  private static List<Long> disks(Path devices) throws IOException {
    List<Long> sizes = new ArrayList<>();
    try (Stream<Path> all = Files.isDirectory(devices) ? Files.list(devices) : Stream.empty()) {
      for (Path disk : all.filter(it -> Files.exists(it.resolve("device"))).toList()) {
        sizes.add(Long.parseLong(Files.readString(disk.resolve("size")).strip()) * SECTOR_BYTES);
      }
    }
    return sizes;
  }

  static Check of(long machineBytes, List<Long> disks) {
    long heap = NodeSizing.defaultHeap(machineBytes);
    long needed =
        NodeSizing.heapFor(
            NodeSizing.BASE_BYTES + disks.stream().mapToLong(NodeSizing::liveBytesFor).sum());
    return Check.advised(
        HostChecks.HOST,
        "memory",
        needed <= heap,
        "%s of disks need a heap of %s before snapshots; the default is up to %s"
            .formatted(
                ByteSizes.text(disks.stream().mapToLong(Long::longValue).sum()),
                ByteSizes.text(needed),
                ByteSizes.text(heap)),
        "To use all disks, " + NodeSizing.remedy(needed) + ".");
  }
}
