package io.ashlar.node.mount;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks and grows an unmounted ext4, in child processes, and only if it needs that. */
public final class Ext4Tools {
  private static final Logger log = LoggerFactory.getLogger(Ext4Tools.class);

  /** e2fsck(8): lower exit codes mean that all errors were corrected. */
  private static final int FSCK_UNCORRECTED = 4;

  private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

  private final Duration timeout;

  Ext4Tools(Duration timeout) {
    this.timeout = timeout;
  }

  /** The kernel grows a mounted ext4 only for a process with CAP_SYS_RESOURCE. */
  public static boolean isOnlineResizeDenied(CommandException failed) {
    return failed.getMessage().contains("Permission denied to resize");
  }

  public boolean needsReplay(Path device) throws IOException {
    return superblock(device).needsReplay();
  }

  public boolean canGrowTo(Path device, long sizeBytes) throws IOException {
    return superblock(device).canGrowTo(sizeBytes);
  }

  /** Makes only the safe repairs, unless the damage is that of an interrupted resize. */
  void check(Path device) throws IOException {
    Ext4Superblock superblock = superblock(device);
    if (superblock.isClean()) {
      return;
    }
    if (superblock.showsInterruptedResize(sizeBytes(device))) {
      log.warn("event=interrupted_resize_repair device={}", device);
      fsck("-fy", device);
    } else {
      fsck("-p", device);
    }
  }

  /**
   * Stops at the growth limit. Beyond it resize2fs moves inode tables without a journal, which can
   * destroy files if it fails or is interrupted.
   */
  void grow(Path device) throws IOException {
    Ext4Superblock superblock = superblock(device);
    long deviceBytes = sizeBytes(device);
    long targetBytes = Math.min(deviceBytes, superblock.growthLimitBytes());
    if (targetBytes < deviceBytes) {
      log.warn(
          "event=offline_resize_limited device={} limitBytes={} remedy=\"{}\"",
          device,
          targetBytes,
          "give the node daemon CAP_SYS_RESOURCE, so that it can resize online");
    }
    if (!superblock.canGrowTo(targetBytes)) {
      return;
    }
    List<String> command = List.of("resize2fs", device.toString(), (targetBytes >> 10) + "K");
    ChildProcess.Result result = ChildProcess.exclusive(timeout, command);
    if (!result.isOk() && result.errors().contains("'e2fsck -f ")) {
      fsck("-fp", device);
      result = ChildProcess.exclusive(timeout, command);
    }
    if (!result.isOk()) {
      throw ChildProcess.failure(command, result);
    }
  }

  private void fsck(String flags, Path device) throws IOException {
    List<String> command = List.of("e2fsck", flags, device.toString());
    ChildProcess.Result result = ChildProcess.exclusive(timeout, command);
    if (result.exitCode() >= FSCK_UNCORRECTED) {
      throw ChildProcess.failure(command, result);
    }
  }

  private static long sizeBytes(Path device) throws IOException {
    if (Files.isRegularFile(device)) {
      return Files.size(device);
    }
    List<String> command = List.of("blockdev", "--getsize64", device.toString());
    return Long.parseLong(ChildProcess.require(READ_TIMEOUT, command).output().strip());
  }

  private static Ext4Superblock superblock(Path device) throws IOException {
    List<String> command =
        List.of("dd", "if=" + device, "bs=" + Ext4Superblock.BYTES, "skip=1", "count=1");
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    ChildProcess.Result result =
        ChildProcess.stream(READ_TIMEOUT, command, output -> output.transferTo(content));
    if (!result.isOk()) {
      throw ChildProcess.failure(command, result);
    }
    return new Ext4Superblock(content.toByteArray());
  }
}
