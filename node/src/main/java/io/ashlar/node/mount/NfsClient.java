package io.ashlar.node.mount;

import static io.ashlar.model.Invariants.require;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The kernel's NFS client, without mount.nfs or any other host tool. */
public final class NfsClient {
  private static final String TYPE = "nfs4";
  private static final Path SERVERS = Path.of("/proc/net/nfsfs/servers");
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final Set<String> PASSED =
      Set.of(
          "ro",
          "sync",
          "noatime",
          "nodiratime",
          "noexec",
          "nosuid",
          "nodev",
          "noac",
          "nocto",
          "actimeo",
          "acregmin",
          "acregmax",
          "acdirmin",
          "acdirmax",
          "lookupcache",
          "rsize",
          "wsize",
          "nconnect");
  private static final Set<String> UNSAFE = Set.of("soft", "softerr");

  private NfsClient() {}

  /**
   * The mount options that apply to an NFS client. The rest is dropped, because one StorageClass
   * also serves ext4 and XFS mounts.
   */
  public static List<String> options(List<String> flags) {
    List<String> options = flags.stream().flatMap(flag -> Stream.of(flag.split(","))).toList();
    for (String option : options) {
      require(
          !UNSAFE.contains(option),
          "mount option '%s' can lose writes during a failover of a shared volume: remove it",
          option);
    }
    return options.stream().filter(option -> PASSED.contains(option.split("=", 2)[0])).toList();
  }

  /** Returns false if the kernel has no NFS 4.1 client. */
  public static boolean mount(
      String address, int port, String export, Path target, List<String> options)
      throws IOException {
    List<String> all = new ArrayList<>(options);
    all.addAll(
        List.of(
            "vers=4.1",
            "hard",
            "proto=tcp",
            "sec=sys",
            "port=" + port,
            "addr=" + address,
            "clientaddr=127.0.0.1"));
    List<String> command =
        List.of(
            "mount",
            "--internal-only",
            "-t",
            TYPE,
            "-o",
            String.join(",", all),
            "--",
            address + ":/" + export,
            target.toString());
    ChildProcess.Result result = ChildProcess.run(TIMEOUT, command);
    if (!result.isOk()
        && !result.said().matches(".*(unknown filesystem type|Protocol not supported).*")) {
      throw ChildProcess.failure(command, result);
    }
    return result.isOk();
  }

  /** Does not stat the path, which would wait for the server. */
  public static void unmount(MountEntry mount) throws IOException {
    List<String> command =
        List.of("umount", "--internal-only", "--no-canonicalize", "--", mount.mountPoint());
    ChildProcess.Result result = Mounter.unmountUnlessBusy(TIMEOUT, mount.mountPoint(), command);
    if (!result.isOk()) {
      throw ChildProcess.failure(command, result);
    }
  }

  public static boolean isMountOf(String export, MountEntry mount) {
    return mount.fsType().equals(TYPE) && mount.source().endsWith(":/" + export);
  }

  /** Whether the kernel still needs a server, even for a mount in another namespace. */
  public static boolean uses(String address) throws IOException {
    return Files.exists(SERVERS)
        && Files.readAllLines(SERVERS).stream().anyMatch(line -> line.endsWith(" " + address));
  }
}
