package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Deletes a snapshot. */
@Command(
    name = "delete",
    mixinStandardHelpOptions = true,
    description = {
      "Deletes a snapshot. Its volume and clones are not affected.",
      "If it belongs to a Kubernetes VolumeSnapshot, delete that instead."
    })
final class SnapshotDelete extends Deletion {
  @Parameters(paramLabel = "SNAPSHOT", description = "Its name or id.")
  private String snapshot;

  @Override
  String collection() {
    return "/snapshots";
  }

  @Override
  String wanted() {
    return snapshot;
  }

  @Override
  String text(JsonNode found) {
    return "snapshot %s of volume %s, taken %s"
        .formatted(
            found.path("name").asText(),
            found.path("volumeName").asText(),
            found.path("created").asText());
  }
}
