package io.ashlar.cli.command.cluster;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.command.Confirmation;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.Failure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code ashlar cluster declare-restore}. */
@Command(
    name = "declare-restore",
    mixinStandardHelpOptions = true,
    description = {
      "Says that the metadata store was restored from a backup.",
      "Ashlar detects a restore only if a reachable node contradicts the store. After this command,"
          + " no volume is attached again until all of its in-sync replicas have responded."
          + " Attached volumes keep serving.",
      "Example: ashlar cluster declare-restore --yes"
    })
final class ClusterDeclareRestore extends Verb {
  @Mixin private Confirmation confirmation;

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    confirmation.require(
        "Volumes with a replica on a node that is down will wait for it. Declare a restore?",
        "no restore was declared");
    var _ = api.call(Operations.declareStoreRestore());
    out().println("The restore is declared. 'ashlar status' lists the volumes that still wait.");
  }
}
