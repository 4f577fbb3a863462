package io.ashlar.controller.api;

import io.ashlar.backup.Manifest;
import io.ashlar.control.v1.JobStatus;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.Restore;
import io.ashlar.controller.state.backup.RestoreChanges;
import io.javalin.http.Context;

/** A restore, standby or import in the API. */
record RestoreJson(
    String volumeId,
    String volumeName,
    String state,
    String applied,
    String appliedAt,
    String applying,
    String node,
    long doneBytes,
    long totalBytes,
    String message) {
  static RestoreJson of(VolumeRecord volume, JobStatus progress) {
    Restore restore = RestoreChanges.of(volume);
    return new RestoreJson(
        volume.id().value(),
        volume.spec().name(),
        hasFailed(volume) ? "failed" : BackupJson.word(restore.phase()),
        restore.applied().map(Restore.Applied::backup).orElse(""),
        restore.applied().map(it -> BackupJson.time(it.createdMillis())).orElse(null),
        restore.applying().map(Restore.Applying::backup).filter(Manifest::isId).orElse(""),
        restore.attempt().node(),
        progress.getDoneBytes(),
        progress.getTotalBytes(),
        RestoreChanges.problem(volume));
  }

  static boolean hasFailed(VolumeRecord volume) {
    return RestoreChanges.isStale(volume)
        || RestoreChanges.active(volume).filter(it -> it.attempt().stuck()).isPresent();
  }

  /** Fails for a volume that was neither restored nor imported. */
  static VolumeRecord volumeIn(Context exchange, ApiContext api) {
    VolumeRecord volume = api.volumes().require(exchange.pathParam("volume")).value();
    if (volume.deleted() || volume.spec().restore().isEmpty()) {
      throw new RefusedException(
          Kind.NOT_FOUND, "volume %s is not a restore, standby or import", volume.spec().name());
    }
    return volume;
  }
}
