package io.ashlar.cli.command.volume;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Volume;
import io.ashlar.cli.client.generated.VolumeChange;
import io.ashlar.cli.command.VolumeParameters;
import io.ashlar.cli.support.Failure;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume set}. */
@Command(
    name = "set",
    mixinStandardHelpOptions = true,
    description = {
      "Changes a volume's parameters, attached or not.",
      "Example: ashlar volume set data replicas=2 --wait"
    })
final class VolumeSet extends VolumeVerb {
  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "KEY=VALUE",
      description = "With or without ashlar.io/.")
  private Map<String, String> parameters;

  @Override
  Volume result(Api api, String volume) throws Failure, InterruptedException {
    VolumeChange change =
        VolumeChange.builder().parameters(VolumeParameters.qualified(parameters)).build();
    return api.call(Operations.changeVolume(volume, change));
  }
}
