package io.ashlar.controller.csi;

import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.csi.v1.CreateVolumeRequest;
import io.ashlar.csi.v1.Snapshot;
import java.util.Optional;

/** Serves the CSI snapshots that are backups. Their handle is the backup's id. */
public interface BackupHandler {
  /** The VolumeSnapshotClass parameter that makes a snapshot a backup. */
  String TARGET = "ashlar.io/backup-target";

  /** Returns once the snapshot is cut; it is ready to use when the upload has finished. */
  Snapshot create(String name, String volumeId, String target);

  Optional<Snapshot> find(String id);

  void delete(String id);

  /** Returns only a volume that is completely restored. */
  VolumeRecord restore(CreateVolumeRequest request);

  /**
   * Restores a new claim from its own backup, if its class asks for that and there is one.
   *
   * @return empty if the volume is to be created as usual
   */
  default Optional<VolumeRecord> restoreClaim(CreateVolumeRequest request) {
    return Optional.empty();
  }
}
