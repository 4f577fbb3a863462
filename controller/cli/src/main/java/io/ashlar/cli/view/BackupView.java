package io.ashlar.cli.view;

import io.ashlar.cli.client.generated.Backup;
import io.ashlar.cli.client.generated.BackupVerification;
import java.util.List;

/** Backups as text. */
public final class BackupView extends FieldsView<Backup> {
  @Override
  public List<String> columns() {
    return List.of(
        "NAME",
        "VOLUME",
        "NAMESPACE",
        "CLAIM",
        "TARGET",
        "STATE",
        "UPLOADED",
        "CREATED",
        "VERIFIED");
  }

  @Override
  List<String> cells(Backup backup) {
    return List.of(
        backup.name(),
        backup.volumeName(),
        backup.namespace(),
        backup.claim(),
        backup.target(),
        state(backup),
        size(backup.uploadedBytes()),
        backup.createdAt(),
        backup.verification().text());
  }

  static String state(Backup backup) {
    // The API reports a damaged backup as ready.
    String state =
        backup.verification().is(BackupVerification.DAMAGED)
            ? "damaged"
            : JobProgress.of(backup).annotate(backup.state());
    return backup.hookFailure().orElse("").isEmpty() ? state : state + " (hook failed)";
  }
}
