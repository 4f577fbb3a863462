package io.ashlar.cli.command.volume;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Volume;
import io.ashlar.cli.client.generated.VolumeChange;
import io.ashlar.cli.support.Failure;
import io.ashlar.model.ByteSizes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume resize}. */
@Command(
    name = "resize",
    mixinStandardHelpOptions = true,
    description = {
      "Expands a volume, attached or not.",
      "A mounted file system grows within seconds. On Kubernetes, edit the claim instead."
    })
final class VolumeResize extends VolumeVerb {
  @Parameters(index = "1", paramLabel = "SIZE", description = "The new total size, such as 20G.")
  private String size;

  @Override
  Volume result(Api api, String volume) throws Failure, InterruptedException {
    VolumeChange change = VolumeChange.builder().sizeBytes(ByteSizes.parse(size)).build();
    return api.call(Operations.changeVolume(volume, change));
  }
}
