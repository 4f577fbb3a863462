package io.ashlar.node.mount;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks and grows an unmounted ext4, in child processes, and only if it needs that. */
public final class Ext4Tools {
  private static final Logger log = LoggerFactory.getLogger(Ext4Tools.class);

  /** e2fsck(8): lower exit codes mean that all errors were corrected. */
  private static final int FSCK_UNCORRECTED = 4;

  private static final int FSCK_OPERATIONAL = 8;
  private static final int FSCK_USAGE = 16;

  /** A check or a resize gets its timeout once more for each part of this size. */
  private static final long BYTES_PER_TIMEOUT = 128L << 30;

  private static final int BYTES = Ext4Superblock.BYTES;

  private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

  private final Duration timeout;

  Ext4Tools(Duration timeout) {
    this.timeout = timeout;
  }

  /** The kernel grows a mounted ext4 only for a process with CAP_SYS_RESOURCE. */
  public static boolean isOnlineResizeDenied(CommandException failed) {
    return failed.getMessage().contains("Permission denied to resize");
  }

  /** Whether {@link #check} has met errors that only a full repair corrects. */
  public static boolean isBeyondAutomaticRepair(IOException failed) {
    if (failed instanceof CommandException command) {
      return command.getMessage().startsWith("'e2fsck ")
          && !command.busy()
          && leftErrors(command.exitCode());
    }
    return Ext4Superblock.INVALID.equals(failed.getMessage());
  }

  private static boolean leftErrors(int exitCode) {
    return exitCode > 0 && exitCode < FSCK_USAGE && (exitCode & FSCK_UNCORRECTED) != 0;
  }

  /**
   * Whether e2fsck has judged the content. It exits with 8 both for a corrupt superblock and for a
   * failure of its own.
   */
  public boolean isVerdict(int exitCode, Path device) throws IOException {
    return exitCode < FSCK_OPERATIONAL
        || leftErrors(exitCode)
        || (exitCode < FSCK_USAGE && intactSuperblock(device).isEmpty());
  }

  /** False also if the superblock is too corrupt to tell. */
  public boolean hasUnreplayedJournal(Path device) throws IOException {
    Optional<Ext4Superblock> superblock = intactSuperblock(device);
    return superblock.isPresent() && superblock.get().needsReplay();
  }

  private static Optional<Ext4Superblock> intactSuperblock(Path device) throws IOException {
    byte[] content = Arrays.copyOfRange(head(device), BYTES, 2 * BYTES);
    try {
      Ext4Superblock superblock = new Ext4Superblock(content);
      return superblock.isTorn() ? Optional.empty() : Optional.of(superblock);
    } catch (IOException invalid) {
      return Optional.empty();
    }
  }

  private Duration timeoutFor(Path device) throws IOException {
    return timeout.multipliedBy(1 + sizeBytes(device) / BYTES_PER_TIMEOUT);
  }

  /** Whether it could use more of its device, but only an online resize can grow it. */
  public boolean isAtGrowthLimit(Path device, long sizeBytes) throws IOException {
    Ext4Superblock superblock = superblock(device);
    return superblock.canGrowTo(sizeBytes) && superblock.growthLimitBytes() < sizeBytes;
  }

  /**
   * Restores the copy that {@link #grow} has made, if a resize was killed while it wrote the only
   * superblock. The file system then needs a full check.
   *
   * @return whether it did
   */
  public boolean undoTornResize(Path device) throws IOException {
    byte[] head = head(device);
    try {
      Ext4Superblock primary = new Ext4Superblock(Arrays.copyOfRange(head, BYTES, 2 * BYTES));
      if (!primary.isTorn()
          || !new Ext4Superblock(Arrays.copyOf(head, BYTES)).isRecentCopyOf(primary)) {
        return false;
      }
    } catch (IOException noCopy) {
      return false;
    }
    copy(device, 0, device, 1);
    return true;
  }

  /**
   * The byte ranges in which the file system has never allocated a block. It may be mounted: the
   * kernel keeps its descriptors in the device's page cache.
   */
  public RangeSet<Long> untouchedRanges(Path device) throws IOException {
    Ext4Superblock superblock = superblock(device);
    List<String> command =
        List.of(
            "dd",
            "if=" + device,
            "bs=64K",
            "iflag=count_bytes",
            "count=" + superblock.descriptorsEnd());
    AtomicReference<BitSet> groups = new AtomicReference<>(new BitSet());
    ChildProcess.Result result =
        ChildProcess.stream(
            READ_TIMEOUT,
            command,
            output -> {
              groups.set(superblock.untouchedGroups(output));
              output.transferTo(OutputStream.nullOutputStream());
            });
    if (!result.isOk()) {
      throw ChildProcess.failure(command, result);
    }
    RangeSet<Long> ranges = TreeRangeSet.create();
    long groupBytes = superblock.groupBytes();
    groups.get().stream()
        .forEach(
            group -> ranges.add(Range.closedOpen(group * groupBytes, (group + 1) * groupBytes)));
    return ranges;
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
      undoTornResize(device);
      fsck("-fy", device);
    } else {
      fsck("-p", device);
    }
  }

  boolean canGrow(Path device) throws IOException {
    return superblock(device).canGrowTo(sizeBytes(device));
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
    if (!superblock.hasBackup()) {
      saveSuperblock(device);
    }
    ChildProcess.Result result = ChildProcess.exclusive(timeoutFor(device), command);
    if (!result.isOk() && result.errors().contains("'e2fsck -f ")) {
      fsck("-fp", device);
      result = ChildProcess.exclusive(timeoutFor(device), command);
    }
    if (!result.isOk()) {
      throw ChildProcess.failure(command, result);
    }
    if (!superblock.hasBackup()) {
      copy(Path.of("/dev/zero"), 0, device, 0);
    }
  }

  /**
   * Copies it to the unused boot sector, which moves with the volume. The copy has the marks of a
   * resize in progress, so that a check which is interrupted after its restore is repeated.
   */
  void saveSuperblock(Path device) throws IOException {
    fsck("-fp", device);
    Path file = Files.createTempFile("superblock", null);
    try {
      Files.write(file, superblock(device).withErrorFlag());
      copy(file, 0, device, 0);
    } finally {
      Files.delete(file);
    }
  }

  /** One superblock's worth of bytes, between offsets in that unit. */
  private void copy(Path from, int source, Path to, int target) throws IOException {
    ChildProcess.require(
        timeout,
        List.of(
            "dd",
            "if=" + from,
            "of=" + to,
            "bs=" + BYTES,
            "skip=" + source,
            "seek=" + target,
            "count=1",
            "conv=notrunc,fsync"));
  }

  private void fsck(String flags, Path device) throws IOException {
    List<String> command = List.of("e2fsck", flags, device.toString());
    ChildProcess.Result result = ChildProcess.exclusive(timeoutFor(device), command);
    if (result.exitCode() == FSCK_OPERATIONAL && intactSuperblock(device).isEmpty()) {
      throw new IOException(Ext4Superblock.INVALID, ChildProcess.failure(command, result));
    }
    if (result.exitCode() >= FSCK_UNCORRECTED) {
      throw ChildProcess.failure(command, result);
    }
  }

  static long sizeBytes(Path device) throws IOException {
    if (Files.isRegularFile(device)) {
      return Files.size(device);
    }
    List<String> command = List.of("blockdev", "--getsize64", device.toString());
    return Long.parseLong(ChildProcess.require(READ_TIMEOUT, command).output().strip());
  }

  private static Ext4Superblock superblock(Path device) throws IOException {
    return new Ext4Superblock(Arrays.copyOfRange(head(device), BYTES, 2 * BYTES));
  }

  /** The boot sector and the primary superblock. */
  private static byte[] head(Path device) throws IOException {
    List<String> command = List.of("dd", "if=" + device, "bs=" + BYTES, "count=2");
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    ChildProcess.Result result =
        ChildProcess.stream(READ_TIMEOUT, command, output -> output.transferTo(content));
    if (!result.isOk()) {
      throw ChildProcess.failure(command, result);
    }
    return Arrays.copyOf(content.toByteArray(), 2 * BYTES);
  }
}
