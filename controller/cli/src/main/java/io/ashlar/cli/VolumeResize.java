package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.Failures.Failure;
import io.ashlar.model.ByteSizes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Makes a volume larger. */
@Command(
    name = "resize",
    mixinStandardHelpOptions = true,
    description = {
      "Makes a volume larger, also while it is in use.",
      "The file system on it does not grow by that. Of a volume that a claim of Kubernetes has,"
          + " change the claim instead: then both grow."
    })
final class VolumeResize extends VolumeVerb {
  @Parameters(index = "1", paramLabel = "SIZE", description = "All of it, as in 20G.")
  private String size;

  @Override
  JsonNode result(Api api, String volume) throws Failure, InterruptedException {
    return api.ask(
        "PATCH", VolumeCommands.path(volume), object().put("sizeBytes", ByteSizes.parse(size)));
  }
}
