package io.ashlar.node.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Makes mount(8) pass SELinux options such as {@code context=} to the kernel. It silently drops
 * them unless it sees selinuxfs and a configuration file, and a container has neither by default.
 */
final class SelinuxContexts {
  private static final Path SELINUXFS = Path.of("/sys/fs/selinux");
  private static final Path CONFIGURATION = Path.of("/etc/selinux/config");
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private SelinuxContexts() {}

  /** Does nothing on a node without SELinux, where the options have no meaning. */
  static void prepareFor(List<String> options) throws IOException {
    if (options.stream().anyMatch(option -> option.contains("context=")) && hasPolicy()) {
      prepare();
    }
  }

  private static synchronized void prepare() throws IOException {
    if (!Files.exists(CONFIGURATION)) {
      throw new IOException(
          "Cannot mount with an SELinux context: mount(8) ignores it without %s. Create that file"
                  .formatted(CONFIGURATION)
              + " where the node daemon runs; it may be empty.");
    }
    if (!Files.exists(SELINUXFS.resolve("enforce"))) {
      ChildProcess.require(
          LIMIT, List.of("mount", "-t", "selinuxfs", "selinuxfs", SELINUXFS.toString()));
    }
  }

  /** Until a policy is loaded, every process has the label "kernel". */
  private static boolean hasPolicy() throws IOException {
    return Files.isDirectory(SELINUXFS)
        && Files.readString(Path.of("/proc/self/attr/current")).contains(":");
  }
}
