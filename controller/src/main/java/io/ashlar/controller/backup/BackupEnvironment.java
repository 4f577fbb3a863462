package io.ashlar.controller.backup;

import io.ashlar.model.VolumeId;
import java.util.List;
import java.util.Map;

/** What backups need from the orchestrator, or from this machine without one. Blocks. */
public interface BackupEnvironment {
  /**
   * @throws RefusedException if it cannot be read
   */
  Map<String, String> secret(String name);

  /** The volumes of the claims that match; an empty namespace means all. */
  List<VolumeId> claimedVolumes(String namespace, String selector);
}
