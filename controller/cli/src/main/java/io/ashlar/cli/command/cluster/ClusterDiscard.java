package io.ashlar.cli.command.cluster;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.Discard;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.RecoveryPlan;
import io.ashlar.cli.client.generated.RecoveryVolume;
import io.ashlar.cli.command.Confirmation;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.RecoveryView;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ashlar cluster discard}. */
@Command(
    name = "discard",
    mixinStandardHelpOptions = true,
    description = {
      "Deletes the replicas of volumes that have no record, to free their space.",
      "These are the volumes that 'ashlar cluster recover' lists. They cannot be recovered"
          + " afterwards.",
      "Example: ashlar cluster discard --yes"
    })
final class ClusterDiscard extends Verb {
  @Mixin private Confirmation confirmation;

  @Option(names = "--volume", split = ",", paramLabel = "ID", description = "Only this volume.")
  private List<String> volumes = new ArrayList<>();

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    RecoveryPlan plan = api.call(Operations.planRecovery().volume(volumes));
    List<String> ids =
        volumes.isEmpty() ? plan.volumes().stream().map(RecoveryVolume::id).toList() : volumes;
    notes().println(new RecoveryView().plan(plan));
    notes().flush();
    if (ids.isEmpty()) {
      return;
    }
    confirmation.require("Delete these volumes and all their data?", "nothing was discarded");
    Discard request = Discard.builder().volumes(ids).build();
    for (String id : api.call(Operations.discardUnrecorded(request)).volumes()) {
      out().println("volume " + id + " is discarded");
    }
  }
}
