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
      "Expands a volume, attached or not.",
      "A mounted file system does not grow. On Kubernetes, edit the claim instead, which expands"
          + " both."
    })
final class VolumeResize extends VolumeVerb {
  @Parameters(index = "1", paramLabel = "SIZE", description = "The new total size, such as 20G.")
  private String size;

  @Override
  JsonNode result(Api api, String volume) throws Failure, InterruptedException {
    return api.ask(
        "PATCH", VolumeCommands.path(volume), object().put("sizeBytes", ByteSizes.parse(size)));
  }
}
