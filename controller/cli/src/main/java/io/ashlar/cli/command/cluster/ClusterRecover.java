package io.ashlar.cli.command.cluster;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.binding.Call;
import io.ashlar.cli.client.binding.Document;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.RecoverRequest;
import io.ashlar.cli.client.generated.RecoveryPlan;
import io.ashlar.cli.client.generated.RecoveryVolume;
import io.ashlar.cli.client.generated.RecoveryVolumeState;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.RecoveryView;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar cluster recover}. */
@Command(
    name = "recover",
    mixinStandardHelpOptions = true,
    description = {
      "Rebuilds lost volume records from the nodes' disks.",
      "Without --yes it only shows the plan.",
      "Example: ashlar cluster recover --yes --wait"
    })
final class ClusterRecover extends Verb {
  @Option(names = "--yes", description = "Rebuild the records that are ready or at-risk.")
  private boolean yes;

  @Option(names = "--wait", description = "With --yes: wait for absent nodes, until --timeout.")
  private boolean wait;

  @Option(
      names = "--lost-node",
      split = ",",
      paramLabel = "NODE",
      description = "Give up this node's absent replicas, even if they are newer.")
  private List<String> lostNodes = new ArrayList<>();

  @Option(names = "--volume", split = ",", paramLabel = "ID", description = "Only this volume.")
  private List<String> volumes = new ArrayList<>();

  @Option(
      names = "--manifests",
      description =
          "Print a PersistentVolume and a claim for each volume that has a record and had a claim.")
  private boolean manifests;

  @Option(
      names = "--storage-class",
      paramLabel = "NAME",
      description = "For the manifests. Default: the class that each claim had, or ashlar.")
  private String storageClass = "";

  @Option(
      names = "--key-secret",
      defaultValue = "",
      paramLabel = "NAMESPACE/NAME",
      description =
          "For the manifests: the Secret of volumes that are encrypted with your own key.")
  private String keySecret;

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    // The chart fixes both names. The kubelet would pass the Secret to every node that stages.
    require(
        !keySecret.matches(".*/ashlar-(cluster-key|ca)"),
        "Secret %s must stay on the controllers: omit --key-secret for volumes that use the cluster"
            + " key, or name a Secret of your own",
        keySecret);
    if (yes) {
      recover(api);
    } else if (!manifests) {
      showPlan(api);
    }
    if (manifests) {
      Document list =
          api.call(
              Operations.getRecoveryManifests()
                  .storageClass(storageClass)
                  .keySecret(keySecret)
                  .volume(volumes));
      out().print(list.toYaml());
    }
  }

  private void showPlan(Api api) throws Failure, InterruptedException {
    RecoveryPlan plan = api.call(Operations.planRecovery().lostNode(lostNodes).volume(volumes));
    show(plan);
    if (has(plan, RecoveryVolumeState.READY, RecoveryVolumeState.AT_RISK)) {
      notes().println("Nothing was changed. Add --yes --wait to rebuild the records.");
    }
  }

  private void recover(Api api) throws Failure, InterruptedException {
    Call<RecoveryPlan> recover =
        Operations.recover(RecoverRequest.builder().lostNodes(lostNodes).volumes(volumes).build());
    RecoveryPlan plan = api.call(recover);
    List<RecoveryVolume> recovered = new ArrayList<>();
    try {
      while (has(plan, RecoveryVolumeState.READY, RecoveryVolumeState.AT_RISK)
          || (wait && isWaiting(plan))) {
        api.awaitNextPoll("waiting for volumes or absent nodes");
        RecoveryPlan next = api.call(recover);
        inState(plan, RecoveryVolumeState.RECOVERED).forEach(recovered::add);
        plan = next;
      }
    } finally {
      // Each response lists only the volumes that its own request recovered.
      show(
          plan.toBuilder()
              .volumes(Stream.concat(plan.volumes().stream(), recovered.stream()).toList())
              .build());
    }
    if (isWaiting(plan) || has(plan, RecoveryVolumeState.CONFLICT, RecoveryVolumeState.UNKNOWN)) {
      throw new Failure(
          ExitCodes.FAILED,
          "the recovery is incomplete",
          "Follow the advice above and repeat the command. No replica was deleted.");
    }
  }

  /** Standard output is reserved for the manifests, if they are requested. */
  private void show(RecoveryPlan plan) {
    if (manifests) {
      notes().println(new RecoveryView().plan(plan));
    } else {
      print(plan, new RecoveryView().plan(plan));
      out().flush();
    }
  }

  private static boolean isWaiting(RecoveryPlan plan) {
    return has(plan, RecoveryVolumeState.WAITING)
        || plan.nodes().isEmpty()
        || !plan.absentNodes().isEmpty();
  }

  private static boolean has(RecoveryPlan plan, RecoveryVolumeState... states) {
    return inState(plan, states).findAny().isPresent();
  }

  private static Stream<RecoveryVolume> inState(RecoveryPlan plan, RecoveryVolumeState... states) {
    return plan.volumes().stream().filter(it -> it.state().is(states));
  }
}
