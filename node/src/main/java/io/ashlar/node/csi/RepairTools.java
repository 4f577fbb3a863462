package io.ashlar.node.csi;

import io.ashlar.control.v1.internal.RepairReply.State;
import io.ashlar.model.VolumeId;
import io.ashlar.node.backup.internal.Fsck;
import io.ashlar.node.mount.ChildProcess;
import io.ashlar.node.mount.FileSystemKind;
import io.ashlar.node.mount.FileSystems;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs e2fsck or xfs_repair on an unmounted device.
 *
 * @param output receives each command and what it has printed
 */
record RepairTools(
    Fsck fsck, MountPreparation preparation, FileSystems fileSystems, Consumer<String> output) {

  /** One correction can uncover another error. The last pass confirms the result. */
  private static final int PASSES_MAX = 4;

  /** e2fsck(8): above this it did not finish. */
  private static final int E2FSCK_VERDICT_MAX = 12;

  /** xfs_repair(8): with -e, 4 means that it has repaired something. */
  private static final int XFS_REPAIR_VERDICT_MAX = 4;

  private static final int XFS_DIRTY_LOG = 2;

  /** Writes nothing. So it replays no journal, and the tools warn if there is one. */
  State check(FileSystemKind kind, Path device) throws IOException {
    int exitCode =
        switch (kind) {
          case EXT4 -> e2fsck("-fn", device);
          case XFS -> xfsRepair("-n", device);
        };
    return exitCode == 0 ? State.CLEAN : State.CORRUPT;
  }

  State repair(VolumeId volume, FileSystemKind kind, Path device) throws IOException {
    if (kind == FileSystemKind.EXT4) {
      fileSystems.ext4().undoTornResize(device);
    }
    Optional<String> notReplayed = preparation.tryReplay(volume, device, kind);
    notReplayed.ifPresent(
        it -> output.accept("The kernel did not replay the journal: " + it + "\n"));
    for (int pass = 1; pass <= PASSES_MAX; pass++) {
      int exitCode = kind == FileSystemKind.EXT4 ? e2fsck("-fy", device) : xfsRepair("-e", device);
      if (kind == FileSystemKind.XFS && exitCode == XFS_DIRTY_LOG) {
        // The superblock may have been repaired since the last attempt.
        if (preparation.tryReplay(volume, device, kind).isPresent()) {
          output.accept("The log cannot be replayed, so its latest changes are discarded.\n");
          xfsRepair("-L", device);
        }
      } else if (exitCode == 0) {
        fileSystems.flush(device);
        return pass == 1 ? State.CLEAN : State.REPAIRED;
      }
    }
    fileSystems.flush(device);
    return State.CORRUPT;
  }

  private int e2fsck(String flags, Path device) throws IOException {
    output.accept("$ e2fsck " + flags + "\n");
    return printed(fsck.confined(E2FSCK_VERDICT_MAX, "e2fsck", flags, device.toString()));
  }

  private int xfsRepair(String flag, Path device) throws IOException {
    output.accept("$ xfs_repair " + flag + "\n");
    // To finish a repair, it drops the device's page cache, which takes this capability.
    Fsck tool = flag.equals("-n") ? fsck : fsck.with("-all,+sys_admin");
    return printed(tool.confined(XFS_REPAIR_VERDICT_MAX, Fsck.xfsRepair(flag, device)));
  }

  private int printed(ChildProcess.Result result) {
    output.accept(result.errors() + result.output());
    return result.exitCode();
  }
}
