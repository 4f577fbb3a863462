package io.ashlar.controller.internal.status;

import io.ashlar.controller.backup.BackupContext;
import io.ashlar.controller.backup.Backups;
import io.ashlar.controller.backup.Schedules;
import io.ashlar.controller.backup.Targets;
import io.ashlar.controller.backup.internal.Standby;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.BackupRecord;
import io.ashlar.controller.state.backup.RestoreChanges;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Problems of backup targets, schedules, backups, restores and standbys, from the caches. */
final class BackupFindings {

  private BackupFindings() {}

  static List<Finding> of(BackupContext context, List<VolumeRecord> volumes, long now) {
    if (!context.catalog().isLoaded()) {
      return List.of();
    }
    List<BackupRecord> backups = new Backups(context).list();
    return Stream.of(
            count(
                new Targets(context).list(),
                it -> !it.value().pending() && !it.value().available(),
                "BackupTargetUnavailable",
                "Unavailable backup targets",
                "backup target list"),
            count(
                new Schedules(context).list(),
                it -> !it.value().message().isEmpty(),
                "ScheduleFailed",
                "Schedules whose last run had a problem",
                "schedule list"),
            count(
                backups,
                it ->
                    !it.damaged()
                        && (it.phase() == BackupRecord.Phase.FAILED || it.attempt().stuck()),
                "BackupFailed",
                "Failed backups",
                "backup list"),
            damaged(backups),
            count(
                volumes,
                it -> it.visible() && RestoreChanges.hasFailed(it),
                "RestoreFailed",
                "Failed restores",
                "backup restores"),
            count(
                volumes,
                it -> it.visible() && isStalled(it),
                "RestoreStalled",
                "Restores that keep being interrupted",
                "backup restores"),
            standbys(
                context,
                volumes,
                Standby::obstacle,
                "StandbyStuck",
                "Standbys that cannot apply newer backups",
                "Fix the cause. Until then, 'ashlar backup promote --now' gives the last backup"
                    + " that was applied, if any."),
            standbys(
                context,
                volumes,
                it -> it.lateness(now),
                "StandbyOld",
                "Standbys with old data",
                "Check the source's schedule and the target. If the source is gone, promote or"
                    + " delete the standby."))
        .flatMap(Optional::stream)
        .toList();
  }

  /** Has the code that 0.2.0 gave damaged backups. */
  private static Optional<Finding> damaged(List<BackupRecord> backups) {
    List<BackupRecord> damaged = backups.stream().filter(BackupRecord::damaged).toList();
    return damaged.stream()
        .max(Comparator.comparingLong(BackupRecord::createdMillis))
        .map(
            newest ->
                new Finding(
                    Finding.Severity.WARNING,
                    "BackupFailed",
                    "Damaged backups, which cannot be restored: %d. The newest is '%s' of volume %s: %s."
                        .formatted(
                            damaged.size(),
                            newest.manifest().name(),
                            newest.manifest().volume().name(),
                            newest.problem()),
                    "Find out what changes objects in the target, such as a lifecycle rule. Make"
                        + " sure that each volume has a newer backup and delete the damaged ones,"
                        + " or put the objects back and run 'ashlar backup verify'.",
                    "ashlar backup list"));
  }

  private static boolean isStalled(VolumeRecord volume) {
    return RestoreChanges.active(volume)
        .filter(it -> !it.follows() && it.attempt().keepsFailing() && !it.attempt().stuck())
        .isPresent();
  }

  private static Optional<Finding> standbys(
      BackupContext context,
      List<VolumeRecord> volumes,
      Function<Standby, Optional<String>> problem,
      String code,
      String what,
      String remedy) {
    SortedMap<Finding.Subject, String> found =
        new TreeMap<>(Comparator.comparing(Finding.Subject::name));
    for (VolumeRecord volume : volumes) {
      context
          .catalog()
          .standby(volume)
          .flatMap(problem)
          .ifPresent(
              it -> found.put(new Finding.Subject(volume.id().value(), volume.spec().name()), it));
    }
    return Optional.ofNullable(found.firstEntry())
        .map(
            first ->
                new Finding(
                    Finding.Severity.WARNING,
                    code,
                    "%s: %d. %s: %s."
                        .formatted(what, found.size(), first.getKey().name(), first.getValue()),
                    remedy,
                    "ashlar backup restores",
                    found.keySet().stream().toList(),
                    found.size()));
  }

  private static <T> Optional<Finding> count(
      List<T> all, Predicate<T> bad, String code, String what, String command) {
    return Optional.of(all.stream().filter(bad).count())
        .filter(count -> count > 0)
        .map(
            count ->
                new Finding(
                    Finding.Severity.WARNING,
                    code,
                    what + ": " + count + ".",
                    "The message of each gives the cause.",
                    "ashlar " + command));
  }
}
