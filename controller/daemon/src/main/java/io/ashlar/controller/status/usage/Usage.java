package io.ashlar.controller.status.usage;

import java.util.List;
import java.util.Optional;

/** Space in the user's units; status.yaml describes the fields. */
public record Usage(
    List<Row> namespaces,
    Optional<Long> roomBytes,
    Optional<Long> growthBytesPerDay,
    Optional<String> fullAt) {

  /** Each size is that of one copy. */
  public record Row(
      String name,
      int claims,
      long claimedBytes,
      long usedBytes,
      long snapshotBytes,
      long trashBytes,
      long backupBytes) {

    Row plus(Row other) {
      return new Row(
          name,
          claims + other.claims,
          claimedBytes + other.claimedBytes,
          usedBytes + other.usedBytes,
          snapshotBytes + other.snapshotBytes,
          trashBytes + other.trashBytes,
          backupBytes + other.backupBytes);
    }
  }
}
