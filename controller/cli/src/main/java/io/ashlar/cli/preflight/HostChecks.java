package io.ashlar.cli.preflight;

import io.ashlar.memory.MemoryFileSystems;
import io.ashlar.model.ByteSizes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/** Checks whether this machine can run a node daemon. Writes nothing. */
public final class HostChecks {
  static final String HOST = "this machine";
  static final String PORTS = "ports";
  private static final List<String> TOOLS =
      List.of(
          "mount",
          "umount",
          "losetup",
          "blkid",
          "wipefs",
          "blockdev",
          "setpriv",
          "mkfs.ext4",
          "e2fsck",
          "resize2fs");
  private static final long DEFAULT_POOL_BYTES = 10L << 30;
  private static final long SPACE_MARGIN_BYTES = 5L << 30;

  private HostChecks() {}

  public static List<Check> run(Path dataDir, List<Integer> ports) {
    List<String> missing = TOOLS.stream().filter(tool -> !isInstalled(tool)).toList();
    FrontEndCheck frontEnd = new FrontEndCheck(Path.of("/"), System.getProperty("os.version"));
    List<Check> general =
        List.of(
            kernel(HOST, System.getProperty("os.version")),
            frontEnd.run(HOST),
            frontEnd.stalls(HOST),
            device(Path.of("/dev/fuse"), "fuse"),
            device(Path.of("/dev/loop-control"), "loop"),
            Check.required(
                HOST,
                "tools",
                missing.isEmpty(),
                missing.isEmpty() ? "util-linux, e2fsprogs" : "missing: " + missing,
                "Install util-linux and e2fsprogs."),
            Check.advised(
                HOST,
                "xfs",
                isInstalled("mkfs.xfs"),
                "mkfs.xfs",
                "Install xfsprogs to use XFS volumes."),
            space(dataDir),
            MemoryCheck.run(Path.of("/")),
            ports(ports));
    return Stream.concat(
            general.stream(), CachedDiskCheck.run(Path.of("/sys/class/block")).stream())
        .toList();
  }

  static Check kernel(String subject, String release) {
    return Check.advised(
        subject,
        "kernel",
        Check.isAtLeast(release, 5, 10),
        release,
        "Use Linux 5.10 or newer. Older kernels are untested, and may not mount XFS volumes.");
  }

  private static Check device(Path device, String module) {
    String remedy = "Run as root, and load the module with 'modprobe " + module + "'.";
    try {
      FileChannel.open(device, StandardOpenOption.READ, StandardOpenOption.WRITE).close();
      return Check.required(HOST, module, true, device.toString(), remedy);
    } catch (IOException unusable) {
      return Check.required(HOST, module, false, "cannot open " + unusable.getMessage(), remedy);
    }
  }

  private static boolean isInstalled(String tool) {
    return Stream.of((System.getenv("PATH") + ":/usr/sbin:/sbin").split(":"))
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, tool)));
  }

  static Check space(Path dataDir) {
    Path existing = dataDir.toAbsolutePath();
    while (!Files.exists(existing)) {
      existing = existing.getParent();
    }
    if (MemoryFileSystems.contain(existing)) {
      return Check.required(
          HOST,
          "space",
          false,
          "the data directory is on a tmpfs, so its data is lost when the machine stops",
          "Choose a directory on a disk, with --data-dir and the chart value node.dataDir.");
    }
    return space(existing.toFile().getUsableSpace(), existing.toFile().getTotalSpace());
  }

  /** The kubelet evicts pods below 15% free, and images and logs need a margin above that. */
  static Check space(long free, long total) {
    long forPool = Math.max(0, free - total / 100 * 15 - SPACE_MARGIN_BYTES);
    return Check.advised(
        HOST,
        "space",
        forPool >= DEFAULT_POOL_BYTES,
        ByteSizes.text(free)
            + " free in the data directory, of which a pool can take "
            + ByteSizes.text(forPool),
        "The default pool file needs 10 GiB, and 15% of the file system plus 5 GiB should stay"
            + " free. Use a smaller pool file, or a blank disk.");
  }

  static Check ports(List<Integer> ports) {
    List<Integer> taken = ports.stream().filter(port -> !isFree(port)).toList();
    return Check.advised(
        HOST,
        PORTS,
        taken.isEmpty(),
        taken.isEmpty() ? "free: " + ports : "in use: " + taken,
        "Unless Ashlar already runs there, free the ports or configure others.");
  }

  private static boolean isFree(int port) {
    try (Socket socket = new Socket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(port));
      return true;
    } catch (IOException taken) {
      return false;
    }
  }
}
