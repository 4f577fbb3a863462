package io.ashlar.cli.command.volume;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Volume;
import io.ashlar.cli.support.Failure;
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
  Volume result(Api api, String volume) throws Failure, InterruptedException {
    return api.call(Operations.acknowledgeLoss(volume));
  }
}
