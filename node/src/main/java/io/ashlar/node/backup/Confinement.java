package io.ashlar.node.backup;

import io.ashlar.node.health.ProcessMemory;
import java.util.List;
import java.util.stream.Stream;

/**
 * Limits a child process that parses a tenant's data. The child shares the daemon's control group,
 * all of which the kernel may kill when memory runs out, so its own allocations must fail first.
 *
 * @param capabilities the bounding set, in setpriv's notation
 * @param memoryBytes its RLIMIT_DATA
 */
public record Confinement(String capabilities, long memoryBytes) {
  /** Reads files of any owner. The limit includes a JVM's stacks, which are mostly unused. */
  public static final Confinement FILE_READER = new Confinement("-all,+dac_read_search", 192 << 20);

  private static final long CHECKER_BYTES_MIN = 32 << 20;

  /**
   * Each thread's whole stack counts as data, and xfs_repair starts one for each processor. It can
   * deadlock if only some of them fit.
   */
  private static final long STACK_BYTES = 1 << 20;

  /** Root owns the device, so it needs no capability. Half the spare memory stays the daemon's. */
  public static Confinement checker() {
    return new Confinement("-all", Math.max(CHECKER_BYTES_MIN, ProcessMemory.spareBytes() / 2));
  }

  public List<String> wrap(String... command) {
    return Stream.concat(
            Stream.of(
                "prlimit",
                "--data=" + memoryBytes,
                "--stack=" + STACK_BYTES,
                "--core=0",
                "--",
                "setpriv",
                "--no-new-privs",
                "--inh-caps=-all",
                "--bounding-set=" + capabilities,
                "--"),
            Stream.of(command))
        .toList();
  }

  /** Whether the command never ran. The exit code cannot tell: to e2fsck, 1 is a success. */
  static boolean failedToStart(String errors) {
    return errors.startsWith("prlimit:") || errors.startsWith("setpriv:");
  }
}
