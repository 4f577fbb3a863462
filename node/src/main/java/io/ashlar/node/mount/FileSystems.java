package io.ashlar.node.mount;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Makes, checks, probes and grows file systems, in child processes. No state. */
public final class FileSystems {

  /** blkid(8): nothing was found; 8: what was found is ambivalent. */
  private static final int BLKID_NOTHING = 2;

  private static final Duration QUICK = Duration.ofSeconds(30);

  private final Duration limit;

  /**
   * @param limit for one mkfs, fsck or resize
   */
  public FileSystems(Duration limit) {
    this.limit = limit;
  }

  public Ext4Tools ext4() {
    return new Ext4Tools(limit);
  }

  /** What blkid says is on a device. Empty: no signature that it knows, which proves nothing. */
  public Optional<String> probe(Path device) throws IOException {
    List<String> command =
        List.of("blkid", "-p", "-s", "TYPE", "-s", "PTTYPE", "-o", "export", device.toString());
    ChildProcess.Result result = ChildProcess.run(QUICK, command);
    if (result.exitCode() == BLKID_NOTHING && result.errors().isBlank()) {
      return Optional.empty();
    }
    if (!result.isOk()) {
      throw ChildProcess.failure(command, result);
    }
    return Optional.of(probed(result.output()));
  }

  private static String probed(String output) {
    String type = "unknown";
    for (String line : output.lines().toList()) {
      if (line.startsWith("TYPE=")) {
        return line.substring("TYPE=".length());
      }
      if (line.startsWith("PTTYPE=")) {
        type = "partition table " + line.substring("PTTYPE=".length());
      }
    }
    return type;
  }

  /** Writes a new file system. Whoever calls has proof that nothing is lost. */
  public void make(FileSystemKind kind, Path device) throws IOException {
    make(kind, device, 0);
  }

  /**
   * @param bytesPerInode for ext4; 0 for the default
   */
  public void make(FileSystemKind kind, Path device, int bytesPerInode) throws IOException {
    requireExclusive(
        switch (kind) {
          case EXT4 -> MkfsCommands.ext4(device, Ext4Tools.sizeBytes(device), bytesPerInode);
          case XFS ->
              MkfsCommands.xfs(device, ChildProcess.run(QUICK, List.of("mkfs.xfs")).errors());
        });
  }

  /** Makes the whole device read as zeros again. */
  public void wipe(Path device) throws IOException {
    requireExclusive(List.of("blkdiscard", "--", device.toString()));
  }

  private void requireExclusive(List<String> command) throws IOException {
    ChildProcess.Result result = ChildProcess.exclusive(limit, command);
    if (!result.isOk()) {
      throw ChildProcess.failure(command, result);
    }
  }

  /**
   * Repairs what can be repaired without asking. xfs replays its log when it is mounted.
   *
   * @throws CommandException if errors are left, or it could not be checked
   */
  public void check(FileSystemKind kind, Path device) throws IOException {
    if (kind == FileSystemKind.EXT4) {
      ext4().check(device);
    }
  }

  /** Grows a mounted file system to the size of its device; nothing to do is success. */
  public void grow(FileSystemKind kind, Path device, Path mountPoint) throws IOException {
    switch (kind) {
      case EXT4 -> {
        if (ext4().canGrow(device)) {
          ChildProcess.require(limit, List.of("resize2fs", device.toString()));
        }
      }
      case XFS -> XfsGrowth.grow(mountPoint, limit);
    }
  }

  /**
   * Grows a file system before it is mounted, where that can be done. ext4: the kernel lets only
   * CAP_SYS_RESOURCE grow a mounted one, and this way needs nothing.
   */
  public void growUnmounted(FileSystemKind kind, Path device) throws IOException {
    if (kind == FileSystemKind.EXT4) {
      ext4().grow(device);
    }
  }

  public long sizeBytes(Path device) throws IOException {
    return Ext4Tools.sizeBytes(device);
  }

  /** Writes back what the kernel holds of a block device. */
  public void flush(Path device) throws IOException {
    ChildProcess.require(limit, List.of("blockdev", "--flushbufs", device.toString()));
  }
}
