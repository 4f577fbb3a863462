package io.ashlar.node.backup;

import io.ashlar.model.VolumeId;
import java.io.IOException;
import java.util.Map;

/** Checks the file system of a volume that is attached to this node and not in use. Blocks. */
@FunctionalInterface
public interface FileSystemChecker {
  /**
   * Replays the journal, and may repair.
   *
   * @return the errors that were found; empty if there are none
   * @throws IOException if it could not be checked
   */
  String check(VolumeId volume, String fsType, Map<String, String> secrets) throws IOException;
}
