package io.ashlar.cli.internal.command.volume;

import io.ashlar.cli.internal.Failure;
import io.ashlar.cli.internal.client.Api;
import io.ashlar.cli.internal.client.generated.Operations;
import io.ashlar.cli.internal.client.generated.Volume;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar volume get}. */
@Command(name = "get", mixinStandardHelpOptions = true, description = "Shows one volume.")
final class VolumeGet extends VolumeVerb {
  @Option(
      names = {"-n", "--namespace"},
      paramLabel = "NAME",
      description = "Take VOLUME as a claim in this namespace.")
  private String namespace = "";

  @Override
  Volume result(Api api, String volume) throws Failure, InterruptedException {
    return api.call(
        Operations.getVolume(
            namespace.isEmpty() || volume.startsWith(namespace + "/")
                ? volume
                : namespace + "/" + volume));
  }
}
