package io.ashlar.node.csi;

import io.ashlar.model.VolumeId;
import io.ashlar.node.attach.AttachedVolume;
import io.ashlar.node.mount.CommandException;
import io.ashlar.node.mount.Ext4Tools;
import io.ashlar.node.mount.FileSystemKind;
import io.ashlar.node.mount.FileSystems;
import io.ashlar.node.mount.Mounter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Journal replay, repair and growth of an existing file system before it is staged. */
final class MountPreparation {
  private final NodeMounts mounts;
  private final Mounter mounter;
  private final FileSystems fileSystems;

  MountPreparation(NodeMounts mounts, Mounter mounter, FileSystems fileSystems) {
    this.mounts = mounts;
    this.mounter = mounter;
    this.fileSystems = fileSystems;
  }

  /**
   * XFS needs nothing: it recovers when mounted, and grows afterwards.
   *
   * @return false if an ext4 has stayed smaller than its device
   */
  boolean forWriting(VolumeId volume, AttachedVolume attached, FileSystemKind kind)
      throws IOException {
    if (kind != FileSystemKind.EXT4) {
      return true;
    }
    recoverExt4(volume, attached.devicePath());
    if (!fileSystems.ext4().canGrowTo(attached.devicePath(), attached.sizeBytes())) {
      return true;
    }
    growExt4(volume, attached.devicePath());
    return !fileSystems.ext4().isAtGrowthLimit(attached.devicePath(), attached.sizeBytes());
  }

  /**
   * Has the kernel replay the journal before a repair. Returns its refusal, whatever the cause.
   *
   * @throws IOException if the mount may still be in progress, or the device is in use
   */
  Optional<CommandException> tryReplay(VolumeId volume, Path device, FileSystemKind kind)
      throws IOException {
    try {
      replay(volume, device, kind, kind == FileSystemKind.XFS ? List.of("nouuid") : List.of("ro"));
      return Optional.empty();
    } catch (CommandException failed) {
      if (failed.timedOut() || failed.busy()) {
        throw failed;
      }
      return Optional.of(failed);
    }
  }

  /** Whether a mount or a check has failed because the file system needs a full repair. */
  static boolean needsRepair(IOException failed) {
    return Ext4Tools.isBeyondAutomaticRepair(failed)
        || (failed instanceof CommandException command && Mounter.reportsCorruption(command));
  }

  /** Afterwards the file system can be mounted from a read-only device. */
  void forReading(VolumeId volume, Path writableDevice, VolumeUse use) throws IOException {
    switch (use.kind()) {
      case EXT4 -> recoverExt4(volume, writableDevice);
      case XFS -> replay(volume, writableDevice, use.kind(), use.mountOptions());
    }
  }

  /**
   * The kernel replays the journal, because it keeps it if a write fails, as on a full pool. e2fsck
   * empties the journal even then, and committed transactions are lost.
   */
  private void recoverExt4(VolumeId volume, Path device) throws IOException {
    if (fileSystems.ext4().needsReplay(device)) {
      try {
        replay(volume, device, FileSystemKind.EXT4, List.of("ro"));
      } catch (CommandException failed) {
        if (failed.timedOut() || failed.busy()) {
          throw failed;
        }
        if (!Mounter.reportsCorruption(failed)) {
          throw notReplayed(volume, failed);
        }
      }
    }
    fileSystems.check(FileSystemKind.EXT4, device);
  }

  static IOException notReplayed(VolumeId volume, CommandException cause) {
    return new IOException(
        "cannot replay the journal of volume %s, which is kept; the node's kernel log says why: %s"
            .formatted(volume, cause.getMessage()),
        cause);
  }

  private void replay(VolumeId volume, Path device, FileSystemKind kind, List<String> options)
      throws IOException {
    try (ScratchMount scratch = new ScratchMount(mounts, mounter, volume)) {
      mounter.mount(device, scratch.path(), kind.type(), options);
    }
  }

  /** Online where possible: that is journaled, and needs no full check first. */
  private void growExt4(VolumeId volume, Path device) throws IOException {
    try (ScratchMount scratch = new ScratchMount(mounts, mounter, volume)) {
      mounter.mount(device, scratch.path(), FileSystemKind.EXT4.type(), List.of());
      fileSystems.grow(FileSystemKind.EXT4, device, scratch.path());
    } catch (CommandException failed) {
      if (!Ext4Tools.isOnlineResizeDenied(failed)) {
        throw failed;
      }
      recoverExt4(volume, device); // the unmount may have failed to write
      fileSystems.growUnmounted(FileSystemKind.EXT4, device);
    }
  }
}
