package io.ashlar.cli.command.volume;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.Volume;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.Failure;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command about one volume, which it prints when it is done. */
abstract class VolumeVerb extends Verb {
  @Parameters(index = "0", paramLabel = "VOLUME", description = "Its name, id or NAMESPACE/CLAIM.")
  private String volume;

  @Option(names = "--wait", description = "Show progress until all replicas are in sync.")
  private boolean wait;

  /** Performs the command and returns the resulting volume. */
  abstract Volume result(Api api, String volume) throws Failure, InterruptedException;

  @Override
  protected final void run(Api api) throws Failure, InterruptedException {
    Volume now = result(api, volume);
    print(wait ? new SyncWait(api, notes()).until(now) : now, VolumeCommands.VIEW);
  }
}
