package io.ashlar.node.csi;

import io.ashlar.model.VolumeId;
import io.ashlar.node.mount.Mounter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A volume's mount point for intermediate steps, beside its device node. If the daemon dies during
 * one, the staging and target paths show nothing half-finished, and the next operation clears it.
 */
final class ScratchMount implements AutoCloseable {
  private final Mounter mounter;
  private final Path path;

  ScratchMount(NodeMounts mounts, Mounter mounter, VolumeId volume) throws IOException {
    this.mounter = mounter;
    this.path = Files.createDirectories(mounts.scratch(volume));
  }

  /** Removes what an interrupted operation has left. */
  static void clear(NodeMounts mounts, Mounter mounter, VolumeId volume) throws IOException {
    mounter.unmountDead(mounts.scratch(volume));
    Files.deleteIfExists(mounts.scratch(volume));
  }

  Path path() {
    return path;
  }

  @Override
  public void close() throws IOException {
    mounter.unmount(path);
    Files.delete(path);
  }
}
