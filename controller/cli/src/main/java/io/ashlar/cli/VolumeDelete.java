package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Deletes a volume. */
@Command(
    name = "delete",
    mixinStandardHelpOptions = true,
    description = {
      "Deletes a detached volume and its data. Its snapshots remain.",
      "If it belongs to a Kubernetes claim, delete the claim instead."
    })
final class VolumeDelete extends Deletion {
  @Parameters(paramLabel = "VOLUME", description = "Its name, id or NAMESPACE/CLAIM.")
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
            VolumeView.displayName(found),
            Sizes.text(found.path("sizeBytes").asLong()),
            found.path("id").asText());
  }
}
