package io.ashlar.node.csi;

import io.ashlar.model.VolumeId;
import io.ashlar.node.attach.AttachedVolume;
import io.ashlar.node.attach.DeviceInUseException;
import io.ashlar.node.attach.VolumeAttacher;
import io.ashlar.node.mount.CommandException;
import io.ashlar.node.mount.DeviceUsers;
import io.ashlar.node.mount.FileSystemKind;
import io.ashlar.node.mount.MountEntry;
import io.ashlar.node.mount.Mounter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees a volume from users that CSI cannot unmount: mounts that leaked into other namespaces, open
 * descriptors, and containers on a broken file system. They keep a device that returns only errors,
 * so two file system instances never write to one volume.
 */
final class DeviceRevocation {
  private static final Logger log = LoggerFactory.getLogger(DeviceRevocation.class);

  private final VolumeAttacher attacher;
  private final NodeMounts mounts;
  private final Mounter mounter;

  DeviceRevocation(VolumeAttacher attacher, NodeMounts mounts, Mounter mounter) {
    this.attacher = attacher;
    this.mounts = mounts;
    this.mounter = mounter;
  }

  /** Attaches, also if an interrupted unstage has left a device that is still open. */
  AttachedVolume attach(VolumeId volume, Map<String, String> secrets) throws IOException {
    try {
      return attacher.attach(volume, secrets);
    } catch (DeviceInUseException closing) {
      List<MountEntry> alive = mounts.alive(volume);
      if (alive.isEmpty()) {
        return replace(volume, "an earlier unstage left it open");
      }
      // After a manual "losetup -d", a mounted file system keeps the device; a bound node does not.
      return attacher
          .find(volume)
          .filter(any -> !mounts.isNode(volume, alive.getFirst()))
          .orElseThrow(() -> closing);
    }
  }

  /** Gives an attached volume a new device. */
  AttachedVolume replace(VolumeId volume, String reason) throws IOException {
    revoke(volume, reason);
    return attacher.attach(volume, Map.of());
  }

  /** Detaches a volume that has no mounts left in our namespace. */
  void detach(VolumeId volume) throws IOException {
    try {
      attacher.detach(volume);
    } catch (DeviceInUseException open) {
      revoke(volume, "it is still open or mounted in another namespace");
      attacher.detach(volume);
    }
  }

  /** The file system that is active on the volume's device although we see no mount of it. */
  Optional<FileSystemKind> leakedFileSystem(VolumeId volume) throws IOException {
    Optional<String> number = attacher.find(volume).flatMap(any -> mounts.number(volume));
    return number.isPresent() && mounts.alive(volume).isEmpty()
        ? DeviceUsers.fileSystem(number.get())
        : Optional.empty();
  }

  /**
   * Leaves a leaked file system as clean as an unmount would, so that the next mount has no journal
   * to replay. Mounting the device again reaches the leaked instance. If this fails, the flush
   * before the revocation still saves the data.
   */
  void quiesceIfLeaked(VolumeId volume, Path path) throws IOException {
    Optional<FileSystemKind> kind = leakedFileSystem(volume);
    if (kind.isEmpty()) {
      return;
    }
    attacher.requireAnswer(volume);
    try {
      mounter.mount(mounts.device(volume), path, kind.get().type(), List.of());
      mounter.remountReadOnly(path);
    } catch (CommandException failed) {
      if (failed.timedOut()) {
        throw failed;
      }
      log.warn("event=leaked_mount_not_clean volume={} reason=\"{}\"", volume, failed.getMessage());
    }
    mounter.unmountDead(path);
  }

  private void revoke(VolumeId volume, String reason) throws IOException {
    attacher.revokeDevice(volume);
    log.warn("event=device_revoked volume={} reason=\"{}\"", volume, reason);
  }
}
