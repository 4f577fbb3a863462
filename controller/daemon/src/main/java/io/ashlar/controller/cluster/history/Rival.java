package io.ashlar.controller.cluster.history;

import io.ashlar.controller.state.BackupRecord;
import java.time.Instant;
import java.util.Optional;

/**
 * A volume in another cluster with writes that a volume of this one does not descend from.
 *
 * @param newest its newest backup that is not discarded; empty if only a note records its writes
 */
public record Rival(Branch branch, Optional<BackupRecord> newest) {
  public String cluster() {
    return branch.lineage().cluster();
  }

  public String describe() {
    if (newest.isEmpty()) {
      return "its standby was promoted in cluster " + cluster();
    }
    return "the other volume's last backup is from %s%s"
        .formatted(
            Instant.ofEpochSecond(newest.get().createdMillis() / 1000),
            cluster().isEmpty() ? "" : ", in cluster " + cluster());
  }
}
