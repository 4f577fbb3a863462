package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.Failures.Failure;
import picocli.CommandLine.Command;

/** {@code ashlar volume acknowledge-loss}. */
@Command(
    name = "acknowledge-loss",
    mixinStandardHelpOptions = true,
    description = {
      "Accepts the loss of blocks that no replica has intact, which ends the finding and the"
          + " alert.",
      "Reading them still fails. A further loss is reported again.",
      "Example: ashlar volume acknowledge-loss data"
    })
final class VolumeAcknowledgeLoss extends VolumeVerb {
  @Override
  JsonNode result(Api api, String volume) throws Failure, InterruptedException {
    return api.ask("POST", VolumeCommands.path(volume) + "/acknowledge-loss", null);
  }
}
