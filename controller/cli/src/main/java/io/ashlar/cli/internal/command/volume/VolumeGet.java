package io.ashlar.cli.internal.command.volume;

import io.ashlar.cli.internal.Failure;
import io.ashlar.cli.internal.client.Api;
import io.ashlar.cli.internal.client.generated.Operations;
import io.ashlar.cli.internal.client.generated.Volume;
import picocli.CommandLine.Command;

/** {@code ashlar volume get}. */
@Command(name = "get", mixinStandardHelpOptions = true, description = "Shows one volume.")
final class VolumeGet extends VolumeVerb {
  @Override
  Volume result(Api api, String volume) throws Failure, InterruptedException {
    return api.call(Operations.getVolume(volume));
  }
}
