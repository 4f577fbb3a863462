package io.ashlar.controller.status;

import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.protection.drill.DrillState;
import io.ashlar.controller.protection.repository.BackupRecords;
import io.ashlar.controller.protection.schedule.ScheduleRunner;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.Exclusion;
import io.ashlar.controller.state.Restore;
import io.ashlar.controller.state.RestoreChanges;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.ScheduleRecord;
import java.util.List;
import java.util.Optional;

/** The next commands for a failed backup or schedule, once its cause is fixed. From the caches. */
record BackupRemedies(BackupRecords catalog, List<VolumeRecord> volumes) {
  /** Deleting a failed backup ends the finding, so that is offered only after another was made. */
  List<Action> of(BackupRecord backup) {
    if (!isWritable(backup.target())) {
      return List.of();
    }
    if (backup.phase() == BackupRecord.Phase.DELETING) {
      return List.of(Action.Verb.BACKUP_DELETE.with(backup.id()));
    }
    if (backup.good()) {
      return List.of(Action.Verb.BACKUP_VERIFY.with(backup.id()));
    }
    if (backup.unfinished()) {
      return List.of(); // it is retried, and its operation's finding offers to cancel it
    }
    List<BackupRecord> newer =
        catalog
            .ofVolume(backup.volumeId(), backup.target())
            .filter(it -> it.createdMillis() > backup.createdMillis() || isRetryOf(it, backup))
            .filter(it -> !isRetryOf(backup, it)) // the clock may have been set back
            .toList();
    Optional<VolumeRecord> volume =
        volumes.stream()
            .filter(it -> it.id().value().equals(backup.volumeId()))
            .findFirst()
            .filter(BackupRemedies::canBackUp);
    if (volume.isPresent() && newer.isEmpty()) {
      return List.of(
          Action.Verb.BACKUP_CREATE.with(
              retryName(backup), "--volume", backup.volumeId(), "--target", backup.target()));
    }
    if (volume.isPresent() && newer.stream().noneMatch(BackupRecord::good)) {
      return List.of();
    }
    Action delete = Action.Verb.BACKUP_DELETE.with(backup.id());
    return List.of(
        backup.damaged()
            ? delete.warning("Its intact objects are deleted too, so it can no longer be repaired.")
            : delete);
  }

  private static String retryName(BackupRecord backup) {
    return "retry-" + backup.id().substring(backup.id().lastIndexOf('-') + 1);
  }

  private static boolean isRetryOf(BackupRecord other, BackupRecord backup) {
    return other.manifest().name().equals(retryName(backup));
  }

  private static boolean canBackUp(VolumeRecord volume) {
    return volume.visible()
        && Exclusion.stagesOf(volume).stream()
            .allMatch(
                it -> Exclusion.verdict(it, Exclusion.Request.BACKUP) != Exclusion.Verdict.NO);
  }

  private boolean isWritable(String target) {
    return catalog
        .targets
        .cached()
        .get(target)
        .filter(it -> !it.value().spec().readOnly())
        .isPresent();
  }

  /** A damaged backup has its own finding, and errors in a file system need a repair. */
  static List<Action> ofFailedDrills(List<DrillState> drills) {
    return drills.stream()
        .filter(it -> it.repeatable().isPresent())
        .map(it -> Action.Verb.SCHEDULE_RETRY.with(it.schedule()))
        .distinct()
        .toList();
  }

  /** Only a demoted volume is known to be complete. A standby may hold the only copy. */
  static List<Action> ofFailedRestore(VolumeRecord volume) {
    Restore restore = RestoreChanges.of(volume);
    if (restore.phase() == Restore.Phase.RESTORING || restore.phase() == Restore.Phase.IMPORTING) {
      return List.of(
          Action.Verb.VOLUME_DELETE
              .with(volume.id())
              .warning(
                  RestoreChanges.isStale(volume)
                      ? "Only if it was never used: if its restore had finished, this deletes what"
                          + " was written since. 'ashlar backup promote --force' keeps it."
                      : "This gives the restore up, and deletes the incomplete volume. Otherwise"
                          + " it is retried every ten minutes."));
    }
    return RestoreChanges.isStale(volume)
            && (restore.demoted() || restore.phase() == Restore.Phase.RESUMING)
        ? List.of(
            Action.Verb.BACKUP_PROMOTE
                .with(volume.id(), "--force")
                .warning("Only if no standby has taken over: otherwise both take writes."))
        : List.of();
  }

  List<Action> of(Versioned<ScheduleRecord> schedule) {
    if (schedule.value().lastDueMillis().isEmpty()) {
      return List.of();
    }
    Action retry = Action.Verb.SCHEDULE_RETRY.with(schedule.key());
    return ScheduleRunner.lacksVolumes(schedule.value())
        ? List.of(
            retry,
            Action.Verb.SCHEDULE_DELETE
                .with(schedule.key())
                .warning(
                    "Only if its volumes are gone for good: it takes no more snapshots or backups,"
                        + " and those that it has made no longer expire."))
        : List.of(retry);
  }
}
