package io.ashlar.node.share;

import io.ashlar.control.v1.ShareView;
import io.ashlar.model.VolumeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalLong;

/** Mounts the file systems that this node exports. Calls block. */
public interface ServerMounts {
  /** Returns the size of the device. */
  long mount(ShareView share, Path path, Map<String, String> secrets) throws IOException;

  /** Also detaches the device. Idempotent. */
  void unmount(VolumeId volume, Path path) throws IOException;

  /** False if the mount is missing or dead. A stalled one is healthy. */
  boolean isHealthy(VolumeId volume, Path path) throws IOException;

  /** Returns the new size; empty if the file system grows only when it is mounted again. */
  OptionalLong expand(VolumeId volume, Path path) throws IOException;
}
