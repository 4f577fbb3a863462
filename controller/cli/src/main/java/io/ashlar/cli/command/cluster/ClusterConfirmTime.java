package io.ashlar.cli.command.cluster;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.command.Confirmation;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.Failure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code ashlar cluster confirm-time}. */
@Command(
    name = "confirm-time",
    mixinStandardHelpOptions = true,
    description = {
      "Says that the cluster's clocks are right, so that expiry resumes.",
      "Nothing expires after a power-off or a jump of all clocks of over a day, because Ashlar"
          + " cannot tell the two apart. 'ashlar status' shows the cluster's time: check it first.",
      "Example: ashlar cluster confirm-time --yes"
    })
final class ClusterConfirmTime extends Verb {
  @Mixin private Confirmation confirmation;

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    confirmation.require(
        "Delete the snapshots, backups and trash that have expired by the cluster's clocks?",
        "the time was not confirmed");
    out().println("Confirmed the time " + api.call(Operations.confirmTime()).time() + ".");
  }
}
