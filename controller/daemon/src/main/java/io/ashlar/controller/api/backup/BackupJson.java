package io.ashlar.controller.api.backup;

import io.ashlar.backup.Manifest;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.Drill;
import io.ashlar.keys.WrappedKey;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;

/** A backup in the API. */
record BackupJson(
    String id,
    String name,
    String target,
    String volumeId,
    String volumeName,
    String namespace,
    String claim,
    String schedule,
    String group,
    String groupName,
    String state,
    String message,
    boolean stalled,
    String node,
    String createdAt,
    long sizeBytes,
    long doneBytes,
    long totalBytes,
    long uploadedBytes,
    boolean incremental,
    boolean encrypted,
    String verification,
    String drill,
    String drillMode,
    String drillAt,
    String drillMessage,
    boolean finalBackup,
    String wrappedBy,
    String hookFailure,
    List<String> copies) {
  static BackupJson of(BackupRecord backup) {
    Manifest manifest = backup.manifest();
    Manifest.Volume volume = manifest.volume();
    return new BackupJson(
        backup.id(),
        manifest.name(),
        backup.target(),
        volume.id(),
        volume.name(),
        volume.namespace(),
        volume.claim(),
        manifest.schedule(),
        manifest.groupSize() > 1 ? manifest.group() : "",
        manifest.groupSize() > 1 ? backup.groupName() : "",
        word(backup.phase()),
        backup.problem(),
        backup.attempt().stuck(),
        backup.attempt().node(),
        time(backup.createdMillis()),
        manifest.snapshot().sizeBytes(),
        backup.doneBytes(),
        backup.totalBytes(),
        manifest.content().storedBytes(),
        !manifest.content().parent().isEmpty(),
        !volume.wrappedKey().isEmpty(),
        word(
            backup.damaged() && !backup.busy()
                ? BackupRecord.Verification.DAMAGED
                : backup.verification()),
        backup.drill().map(BackupJson::word).orElse("none"),
        backup.drill().map(Drill::mode).orElse(""),
        backup
            .drill()
            .map(it -> time(it.running() ? it.startedMillis() : it.finishedMillis()))
            .orElse(null),
        backup.drill().map(Drill::problem).orElse(""),
        backup.isFinal(),
        volume.key().map(WrappedKey::wrappedBy).orElse(""),
        manifest.hookFailure(),
        backup.copies());
  }

  static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  static String time(long millis) {
    return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString();
  }

  static String word(Drill drill) {
    return drill.running() ? "running" : drill.passed() ? "passed" : "failed";
  }
}
