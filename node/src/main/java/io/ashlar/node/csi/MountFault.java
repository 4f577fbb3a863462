package io.ashlar.node.csi;

import io.ashlar.node.mount.MountEntry;
import java.util.List;
import java.util.Optional;

/** Why a mount will never work again. */
enum MountFault {
  DEVICE_LOST("DeviceLost", "the block device under the mount was lost or fenced"),
  SHUT_DOWN("FileSystemShutDown", "the file system was shut down after errors"),
  READ_ONLY("FileSystemReadOnly", "the file system was mounted read-write and became read-only");

  private final String reason;
  private final String message;

  MountFault(String reason, String message) {
    this.reason = reason;
    this.message = message;
  }

  /** For CSI volume health. */
  String reason() {
    return reason;
  }

  String message() {
    return message;
  }

  /**
   * The fault of a file system whose device works.
   *
   * @param mounts all of its mounts; if it is read-only on purpose, none of them is writable
   * @param shutDown the result of the shutdown probe
   */
  static Optional<MountFault> ofFileSystem(List<MountEntry> mounts, boolean shutDown) {
    if (shutDown || mounts.stream().anyMatch(MountEntry::isAborted)) {
      return Optional.of(SHUT_DOWN);
    }
    return mounts.stream().anyMatch(entry -> entry.isFileSystemReadOnly() && !entry.isReadOnly())
        ? Optional.of(READ_ONLY)
        : Optional.empty();
  }
}
