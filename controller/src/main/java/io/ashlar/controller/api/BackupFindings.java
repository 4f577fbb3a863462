package io.ashlar.controller.api;

import io.ashlar.controller.backup.BackupContext;
import io.ashlar.controller.backup.Backups;
import io.ashlar.controller.backup.Schedules;
import io.ashlar.controller.backup.Targets;
import io.ashlar.controller.state.backup.BackupRecord;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Problems of backup targets, schedules, backups and restores, from the caches. */
final class BackupFindings {
  private BackupFindings() {}

  static List<Finding> of(BackupContext context) {
    if (context == null || !context.catalog().isLoaded()) {
      return List.of();
    }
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
                new Backups(context).list(),
                it ->
                    it.phase() == BackupRecord.Phase.FAILED
                        || it.attempt().stuck()
                        || it.verification() == BackupRecord.Verification.DAMAGED,
                "BackupFailed",
                "Failed or damaged backups",
                "backup list"),
            count(
                context.work().cluster().volumes().cached().values(),
                it -> it.visible() && RestoreJson.hasFailed(it),
                "RestoreFailed",
                "Failed restores",
                "backup restores"))
        .flatMap(Optional::stream)
        .toList();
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
