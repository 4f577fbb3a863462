package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Deletes a volume. */
@Command(
    name = "delete",
    mixinStandardHelpOptions = true,
    description = {
      "Deletes a volume with all data on it, and waits until it is gone. Its snapshots stay.",
      "One that is attached is not deleted. Of a volume that a claim of Kubernetes has, delete the"
          + " claim instead."
    })
final class VolumeDelete extends Deletion {
  @Parameters(paramLabel = "VOLUME", description = "Its name or id.")
  private String volume;

  @Override
  String collection() {
    return "/volumes";
  }

  @Override
  String wanted() {
    return volume;
  }

  @Override
  String text(JsonNode found) {
    return "volume %s of %s (%s)"
        .formatted(
            found.path("name").asText(),
            Sizes.text(found.path("sizeBytes").asLong()),
            found.path("id").asText());
  }
}
