package io.ashlar.node.backup.internal;

import io.ashlar.node.mount.ChildProcess;
import io.ashlar.node.mount.CommandException;
import io.ashlar.node.mount.FileSystemKind;
import io.ashlar.node.mount.Mounter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The full check of a drill. It replays the journal, and may change the device.
 *
 * @param scratch an empty directory to mount on
 */
public record Fsck(Mounter mounter, Path scratch) {
  private static final Duration TIMEOUT = Duration.ofHours(4);

  /** e2fsck(8). Below it, only what a crash leaves behind was corrected, as at a mount. */
  private static final int E2FSCK_UNCORRECTED = 4;

  /** e2fsck(8): 8 is also the code for an unreadable superblock; above 12 it did not finish. */
  private static final int E2FSCK_VERDICT_MAX = 12;

  /** Returns the errors that were found, or empty. */
  public String run(FileSystemKind kind, Path device) throws IOException {
    return switch (kind) {
      case EXT4 -> checkExt4(device);
      case XFS -> checkXfs(device);
    };
  }

  private static String checkExt4(Path device) throws IOException {
    List<String> command = List.of("e2fsck", "-f", "-p", device.toString());
    ChildProcess.Result result = ChildProcess.exclusive(TIMEOUT, command);
    if (result.exitCode() > E2FSCK_VERDICT_MAX) {
      throw ChildProcess.failure(command, result);
    }
    return result.exitCode() < E2FSCK_UNCORRECTED
        ? ""
        : errors("e2fsck", device, result.output() + result.errors());
  }

  /** Only the kernel replays the log, and xfs_repair would report what is still in it. */
  private String checkXfs(Path device) throws IOException {
    try {
      mounter.mount(device, scratch, FileSystemKind.XFS.type(), List.of("nouuid"));
      mounter.unmount(scratch);
    } catch (CommandException failed) {
      if (failed.timedOut() || failed.busy()) {
        throw failed;
      }
      return errors("mount", device, failed.getMessage());
    }
    // Without prefetching and with a small cache, since it shares the daemon's memory limit.
    List<String> command = List.of("xfs_repair", "-n", "-P", "-o", "bhash=1024", device.toString());
    ChildProcess.Result result = ChildProcess.exclusive(TIMEOUT, command);
    if (result.exitCode() > 1) {
      throw ChildProcess.failure(command, result);
    }
    return result.isOk() ? "" : errors("xfs_repair", device, result.errors() + result.output());
  }

  private static String errors(String tool, Path device, String output) {
    return output
        .replace(device + ": ", "")
        .lines()
        .map(String::strip)
        .filter(
            it ->
                !it.isEmpty()
                    && !it.matches("Phase \\d.*|- .*|recovering journal|Clearing orphaned.*"))
        .limit(4)
        .collect(Collectors.joining("; ", tool + " found errors in the file system: ", ""));
  }
}
