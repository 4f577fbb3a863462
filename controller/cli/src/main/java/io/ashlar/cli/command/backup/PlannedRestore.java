package io.ashlar.cli.command.backup;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.BegunClaim;
import io.ashlar.cli.client.generated.NewRestoreRun;
import io.ashlar.cli.client.generated.Operation;
import io.ashlar.cli.client.generated.OperationState;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.PlannedClaim;
import io.ashlar.cli.client.generated.RestorePlan;
import io.ashlar.cli.client.generated.RestorePlanRequest;
import io.ashlar.cli.client.generated.RestoreRun;
import io.ashlar.cli.command.Confirmation;
import io.ashlar.cli.command.OperationWait;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.OperationView;
import io.ashlar.cli.view.RestorePlanView;
import io.ashlar.cli.view.Terminal;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows the controller's plan for a restore, confirms it, and follows its operations. */
abstract class PlannedRestore extends RestoreCommands.RestoreVerb {
  @Option(
      names = {"-l", "--selector"},
      paramLabel = "SELECTOR",
      description = "Only the claims that had these labels.")
  private String selector;

  @Option(
      names = "--exclude",
      paramLabel = "CLAIM",
      split = ",",
      description = "Leave these claims out.")
  private List<String> excluded = new ArrayList<>();

  @Option(names = "--dry-run", description = "Only show what each claim would get.")
  private boolean dryRun;

  @Mixin private Confirmation confirmation;

  @Option(names = "--target", paramLabel = "NAME", description = "Default: all targets.")
  private String target;

  @Option(
      names = "--from-cluster",
      paramLabel = "ID",
      description = "Whose data to take, if several clusters have backed the claims up.")
  private String cluster;

  @Option(
      names = "--backups-only",
      description = "Ignore newer data in the trash and in snapshots.")
  private boolean backupsOnly;

  @Option(
      names = "--storage-class",
      paramLabel = "NAME",
      description = "For the claims that it creates. Default: the class that each had.")
  private String storageClass;

  @Option(
      names = "--key-secret",
      paramLabel = "NAME",
      description = "Secret in Ashlar's namespace with the wrapping key. Default: the cluster key.")
  private String keySecret;

  /** The namespace, and what else the command adds to the common options. */
  abstract RestorePlanRequest.Builder wanted() throws Failure;

  @Override
  protected final void run(Api api) throws Failure, InterruptedException {
    RestorePlanRequest.Builder request =
        wanted()
            .target(target)
            .selector(selector)
            .exclude(excluded)
            .cluster(cluster)
            .backupsOnly(backupsOnly);
    RestorePlan plan = api.call(Operations.planRestore(request.build()));
    RestorePlanView view = new RestorePlanView(plan, ZoneId.systemDefault());
    print(plan, view.text());
    out().flush();
    plan.warnings().forEach(it -> notes().println("Warning: " + Terminal.printable(it)));
    requireDecided(plan, request.build().namespace());
    if (dryRun) {
      return;
    }
    if (plan.claims().stream().allMatch(it -> it.action().equals("keep"))) {
      notes()
          .println(
              "Nothing was restored: all claims exist. To return to an earlier time, use 'ashlar"
                  + " restore' with --at.");
      return;
    }
    if (!view.displaced().isEmpty()) {
      confirmation.require(
          Terminal.printable(
              "Replace the present data of %s?".formatted(String.join(", ", view.displaced()))),
          "nothing was restored");
    }
    // An age would have moved on while the user read the plan.
    plan.time().ifPresent(request::at);
    follow(api, begin(api, request.build(), plan).claims());
  }

  /** An operator that finds only some of its claims may initialize the others. */
  private static void requireDecided(RestorePlan plan, String namespace) throws Failure {
    List<String> blocked =
        plan.claims().stream()
            .filter(it -> it.action().equals("blocked"))
            .map(PlannedClaim::name)
            .toList();
    if (!blocked.isEmpty()) {
      throw failure(
          "nothing was restored, because these claims need a decision",
          String.join(", ", blocked),
          "See 'ashlar volume history %s/CLAIM'. Then use --exclude, --from-cluster or --backups-only, or choose a point with 'ashlar restore %s/CLAIM --at'."
              .formatted(namespace, namespace));
    }
  }

  private RestoreRun begin(Api api, RestorePlanRequest request, RestorePlan plan)
      throws Failure, InterruptedException {
    try {
      return api.call(
          Operations.runRestore(
              NewRestoreRun.builder()
                  .request(request)
                  .fingerprint(plan.fingerprint())
                  .storageClass(storageClass)
                  .keySecret(keySecret)
                  .build()));
    } catch (Failure failed) {
      throw new Failure(
          failed.exitCode(),
          failed.getMessage(),
          (failed.remedy()
                  + " The same command continues. Apply the manifests only after this command has"
                  + " succeeded.")
              .strip());
    }
  }

  private void follow(Api api, List<BegunClaim> claims) throws Failure, InterruptedException {
    if (claims.stream().anyMatch(it -> it.operation().isEmpty())) {
      notes()
          .println("All claims exist, so you can apply the manifests. Pods wait for their data.");
    }
    for (String id : claims.stream().flatMap(it -> it.operation().stream()).distinct().toList()) {
      followOperation(api, id);
    }
    for (BegunClaim claim : claims) {
      if (claim.action().equals("backup")) {
        var _ = await(api, poll(api, Operations.getRestore(claim.volumeId())));
        if (waits()) {
          notes().println(Terminal.printable("Restored claim %s.".formatted(claim.name())));
        }
      }
    }
  }

  private void followOperation(Api api, String id) throws Failure, InterruptedException {
    Operation operation =
        new OperationWait(api, notes())
            .until(
                poll(api, Operations.getOperation(id)),
                it -> !waits() || it.phase().equals(Optional.of("pending")))
            .orElseThrow();
    String names = OperationView.names(operation.volumes());
    if (operation.state().is(OperationState.RUNNING) && waits()) {
      throw failure(
          "the restore of %s is pending".formatted(names),
          operation.waitingFor().orElse("it has not ended"),
          "It continues by itself. Follow it with 'ashlar operation wait %s'.".formatted(id));
    }
    notes()
        .print(
            operation.state().is(OperationState.RUNNING)
                ? Terminal.printable("Operation %s restores %s.".formatted(id, names)) + "\n"
                : OperationView.outcome(operation, "Restored %s.".formatted(names)));
    notes().flush();
  }
}
