package io.ashlar.node.csi;

import io.ashlar.control.v1.RepairReply.State;
import io.ashlar.model.VolumeId;
import io.ashlar.node.backup.Fsck;
import io.ashlar.node.mount.ChildProcess;
import io.ashlar.node.mount.CommandException;
import io.ashlar.node.mount.FileSystemKind;
import io.ashlar.node.mount.FileSystems;
import io.ashlar.node.mount.Mounter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs e2fsck or xfs_repair on an unmounted device, inside {@link DeviceGuard#run}.
 *
 * @param output receives each command and what it has printed
 */
record RepairTools(
    Fsck fsck,
    MountPreparation preparation,
    FileSystems fileSystems,
    DeviceGuard guard,
    Consumer<String> output) {
  /** One correction can uncover another error. The last pass confirms the result. */
  private static final int PASSES_MAX = 4;

  /** xfs_repair(8): with -e, 4 means that it has repaired something. */
  private static final int XFS_REPAIR_VERDICT_MAX = 4;

  private static final int XFS_DIRTY_LOG = 2;

  /** With -n, xfs_repair has no exit code of its own for a dirty log. */
  private static final String XFS_LOG_IGNORED = "valuable metadata changes in a log";

  /**
   * Writes nothing, and so replays no journal.
   *
   * @throws IOException if there is one, because the tools report its pending changes as errors
   */
  State check(FileSystemKind kind, Path device) throws IOException {
    ChildProcess.Result result =
        switch (kind) {
          case EXT4 -> {
            if (fileSystems.ext4().hasUnreplayedJournal(device)) {
              throw journalNotReplayed();
            }
            yield fsck.e2fsck("-fn", device);
          }
          case XFS -> fsck.confined(1, device, Fsck.xfsRepair("-n", device));
        };
    if ((result.errors() + result.output()).contains(XFS_LOG_IGNORED)) {
      throw journalNotReplayed();
    }
    output.accept(kind == FileSystemKind.EXT4 ? "$ e2fsck -fn\n" : "$ xfs_repair -n\n");
    return printed(result) == 0 ? State.CLEAN : State.CORRUPT;
  }

  private static IOException journalNotReplayed() {
    return new IOException(
        "its journal is not replayed yet, which is normal after a crash, and a dry run writes"
            + " nothing. A mount replays it, and so does a repair without --dry-run");
  }

  State repair(VolumeId volume, FileSystemKind kind, Path device) throws IOException {
    switch (kind) {
      case EXT4 -> replayExt4(volume, device);
      // Without -L, xfs_repair keeps the log. So the cause of a refusal matters only later.
      case XFS -> preparation.tryReplay(volume, device, kind).ifPresent(this::printRefusal);
    }
    for (int pass = 1; pass <= PASSES_MAX; pass++) {
      guard.requireNotTripped();
      int exitCode = kind == FileSystemKind.EXT4 ? e2fsck(device) : xfsRepair("-e", device);
      if (kind == FileSystemKind.XFS && exitCode == XFS_DIRTY_LOG) {
        replayOrDiscardXfsLog(volume, device);
      } else if (exitCode == 0) {
        fileSystems.flush(device);
        return pass == 1 ? State.CLEAN : State.REPAIRED;
      }
    }
    fileSystems.flush(device);
    return State.CORRUPT;
  }

  /**
   * e2fsck empties the journal even if it cannot replay it, so only corruption leaves it to e2fsck.
   */
  private void replayExt4(VolumeId volume, Path device) throws IOException {
    fileSystems.ext4().undoTornResize(device);
    if (!fileSystems.ext4().hasUnreplayedJournal(device)) {
      return;
    }
    Optional<CommandException> refusal = preparation.tryReplay(volume, device, FileSystemKind.EXT4);
    guard.requireNotTripped();
    if (refusal.isEmpty() || !fileSystems.ext4().hasUnreplayedJournal(device)) {
      return;
    }
    if (!blamesContent(refusal.get()) && !Mounter.reportsInvalid(refusal.get())) {
      throw MountPreparation.notReplayed(volume, refusal.get());
    }
    printRefusal(refusal.get());
    output.accept("e2fsck replays what is intact of the journal, and discards the rest.\n");
  }

  /** The superblock may have been repaired since the last attempt. */
  private void replayOrDiscardXfsLog(VolumeId volume, Path device) throws IOException {
    Optional<CommandException> refusal = preparation.tryReplay(volume, device, FileSystemKind.XFS);
    guard.requireNotTripped();
    if (refusal.isEmpty()) {
      return;
    }
    if (!blamesContent(refusal.get())) {
      throw MountPreparation.notReplayed(volume, refusal.get());
    }
    output.accept("The log cannot be replayed, so its latest changes are discarded.\n");
    xfsRepair("-L", device);
  }

  /**
   * A failure that has not tripped the guard is the read of a block whose loss was acknowledged.
   */
  private boolean blamesContent(CommandException refusal) {
    return Mounter.reportsCorruption(refusal) || guard.failure().isPresent();
  }

  private void printRefusal(CommandException refusal) {
    output.accept("The kernel did not replay the journal: " + refusal.getMessage() + "\n");
  }

  private int e2fsck(Path device) throws IOException {
    output.accept("$ e2fsck -fy\n");
    return printed(fsck.e2fsck("-fy", device));
  }

  private int xfsRepair(String flag, Path device) throws IOException {
    output.accept("$ xfs_repair " + flag + "\n");
    // To finish a repair, it drops the device's page cache, which takes this capability.
    Fsck tool = fsck.with("-all,+sys_admin");
    return printed(tool.confined(XFS_REPAIR_VERDICT_MAX, device, Fsck.xfsRepair(flag, device)));
  }

  /** After a device failure, the tool describes changes that it could not make. */
  private int printed(ChildProcess.Result result) throws IOException {
    guard.requireNotTripped();
    output.accept(result.errors() + result.output());
    return result.exitCode();
  }
}
