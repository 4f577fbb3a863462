package io.ashlar.sanity.guest;

import io.ashlar.sanity.cluster.Commands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A Debian kernel with a user space, built by {@code sanity-tests/guest/image}. */
public record GuestImage(Path directory, String architecture) {
  /** The kernel "version" of User-Mode Linux. It is not emulated, but has one CPU and no ublk. */
  public static final String USER_MODE = "user-mode";

  private static final long BUILD_SECONDS = 1200;

  /** Downloads it on first use. The architecture is amd64 or arm64. */
  public static GuestImage of(Path top, String kernel, String architecture)
      throws IOException, InterruptedException {
    List<String> build =
        kernel.equals(USER_MODE)
            ? List.of(top + "/sanity-tests/guest/user-mode-image")
            : List.of(top + "/sanity-tests/guest/image", kernel, architecture);
    String output = Commands.run(BUILD_SECONDS, build);
    return new GuestImage(Path.of(output.lines().toList().getLast()), architecture);
  }

  boolean isUserMode() {
    return directory.getFileName().toString().startsWith(USER_MODE);
  }

  /** Host directories by their mount points in the guest, in mount order. */
  Map<Path, Path> shares() {
    Map<Path, Path> shares = new LinkedHashMap<>();
    shares.put(Path.of("/usr"), directory.resolve("root/usr"));
    shares.put(Path.of("/etc"), directory.resolve("root/etc"));
    shares.put(Path.of("/usr/lib/modules"), directory.resolve("modules"));
    return shares;
  }

  /**
   * Starts the QEMU command. Older processor models lack the extensions that are slow to emulate,
   * and expose native libraries that depend on them. Without address randomization QEMU can reuse
   * translated code.
   */
  List<String> emulator(String kernelArguments) {
    boolean arm = architecture.equals("arm64");
    return List.of(
        arm ? "qemu-system-aarch64" : "qemu-system-x86_64",
        "-machine",
        arm ? "virt" : "pc",
        "-cpu",
        arm ? "cortex-a72" : "qemu64",
        "-kernel",
        directory + "/vmlinuz",
        "-initrd",
        directory + "/initrd",
        "-append",
        "console=%s panic=-1 norandmaps mitigations=off loglevel=5 %s"
            .formatted(arm ? "ttyAMA0" : "ttyS0", kernelArguments));
  }
}
