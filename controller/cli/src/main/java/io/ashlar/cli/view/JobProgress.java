package io.ashlar.cli.view;

import io.ashlar.cli.client.binding.ApiEnum;
import io.ashlar.cli.client.generated.Backup;
import io.ashlar.cli.client.generated.BackupTarget;
import io.ashlar.cli.client.generated.Restore;

/**
 * The progress of work that a node does in the background.
 *
 * @param node where it runs; empty if it does not
 * @param message why the last attempt failed, or empty
 */
public record JobProgress(String node, long doneBytes, long totalBytes, String message) {
  public static JobProgress of(Backup backup) {
    return new JobProgress(
        backup.node(), backup.doneBytes(), backup.totalBytes(), backup.message());
  }

  public static JobProgress of(Restore restore) {
    return new JobProgress(
        restore.node(), restore.doneBytes(), restore.totalBytes(), restore.message());
  }

  public static JobProgress of(BackupTarget target) {
    return new JobProgress("", 0, 0, target.message());
  }

  public boolean isTransferring() {
    return totalBytes > 0 && !node.isEmpty();
  }

  /** Appends the percentage during a transfer. */
  String annotate(ApiEnum state) {
    return isTransferring()
        ? "%s %d%%".formatted(state.text(), 100 * doneBytes / totalBytes)
        : state.text();
  }
}
