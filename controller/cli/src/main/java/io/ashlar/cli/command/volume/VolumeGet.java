package io.ashlar.cli.command.volume;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Volume;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.Failure;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume get}. */
@Command(
    name = "get",
    mixinStandardHelpOptions = true,
    description = "Shows one volume, or lists several.")
final class VolumeGet extends Verb {

  @Parameters(
      index = "0..*",
      arity = "1..*",
      paramLabel = "VOLUME",
      description = "Its name, id or NAMESPACE/CLAIM.")
  private List<String> volumes;

  @Option(names = "--wait", description = "Show progress until all replicas are in sync.")
  private boolean wait;

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    printNamed(volumes, name -> read(api, name), VolumeCommands.VIEW);
  }

  private Volume read(Api api, String name) throws Failure, InterruptedException {
    Volume now = api.call(Operations.getVolume(name));
    return wait ? new SyncWait(api, notes()).until(now) : now;
  }
}
