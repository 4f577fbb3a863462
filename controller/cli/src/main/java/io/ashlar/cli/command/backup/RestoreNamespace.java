package io.ashlar.cli.command.backup;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.NewReplacement;
import io.ashlar.cli.client.generated.NewRestore;
import io.ashlar.cli.client.generated.Operation;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.PlannedClaim;
import io.ashlar.cli.client.generated.Restore;
import io.ashlar.cli.client.generated.RestorePlan;
import io.ashlar.cli.client.generated.RestorePlanRequest;
import io.ashlar.cli.client.generated.TrashRestore;
import io.ashlar.cli.command.Confirmation;
import io.ashlar.cli.command.OperationWait;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.PlannedClaimView;
import io.ashlar.cli.view.Terminal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar backup restore-namespace}. */
@Command(
    name = "restore-namespace",
    mixinStandardHelpOptions = true,
    description = {
      "Restores a namespace's missing claims with their labels, annotations and class, so that"
          + " operators and Helm adopt them.",
      "Each gets its newest data, from a backup or the trash. Run it before you apply the"
          + " manifests, and repeat it to resume. A claim that was already created again gets its"
          + " data back from the trash, after a confirmation.",
      "Example: ashlar backup restore-namespace shop"
    })
final class RestoreNamespace extends RestoreCommands.RestoreVerb {
  @Parameters(paramLabel = "NAMESPACE", description = "It must exist.")
  private String namespace;

  @Option(names = "--target", paramLabel = "NAME", description = "Default: all targets.")
  private String target;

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
      description = "For the claims from backups. Default: the class that each had.")
  private String storageClass;

  @Option(
      names = "--key-secret",
      paramLabel = "NAME",
      description = "Secret in Ashlar's namespace with the wrapping key. Default: the cluster key.")
  private String keySecret;

  @Option(names = "--dry-run", description = "Only show what each claim would get.")
  private boolean dryRun;

  @Mixin private Confirmation confirmation;

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    RestorePlan plan =
        api.call(
            Operations.planRestore(
                RestorePlanRequest.builder()
                    .namespace(namespace)
                    .target(target)
                    .selector(selector)
                    .exclude(excluded)
                    .cluster(cluster)
                    .backupsOnly(backupsOnly)
                    .build()));
    print(plan, new PlannedClaimView().table(plan.claims()));
    out().flush();
    plan.warnings().forEach(it -> notes().println("Warning: " + Terminal.printable(it)));
    requireDecided(plan);
    if (dryRun) {
      return;
    }
    List<PlannedClaim> recreated =
        plan.claims().stream().filter(it -> it.action().equals("replace")).toList();
    if (!recreated.isEmpty()) {
      confirmation.require(
          Terminal.printable(
              "The pods of %s are restarted, and the present volumes go to the trash. Continue?"
                  .formatted(
                      recreated.stream()
                          .map(PlannedClaim::name)
                          .collect(Collectors.joining(", ")))),
          "nothing was restored");
    }
    List<Restore> started = new ArrayList<>();
    for (PlannedClaim claim : plan.claims()) {
      start(api, claim).ifPresent(started::add);
    }
    replaceAll(api, recreated);
    if (plan.claims().stream().allMatch(it -> it.action().equals("keep"))) {
      notes().println("Nothing was restored: all claims exist.");
    } else {
      notes()
          .println("All claims exist, so you can apply the manifests. Pods wait for their data.");
    }
    for (Restore restore : started) {
      var _ = await(api, restore);
    }
  }

  /** Begins all before it waits, so that a pod does not run with only some of its old volumes. */
  private void replaceAll(Api api, List<PlannedClaim> claims) throws Failure, InterruptedException {
    List<Operation> begun = new ArrayList<>();
    for (PlannedClaim claim : claims) {
      begun.add(
          api.call(
              Operations.replaceClaimData(
                  NewReplacement.builder()
                      .trashed(claim.source().orElseThrow())
                      .claim(namespace + "/" + claim.name())
                      .build())));
    }
    for (Operation operation : begun) {
      var _ = new OperationWait(api, notes()).until(operation, _ -> !waits());
    }
  }

  /** An operator that finds only some of its claims may initialize the others. */
  private void requireDecided(RestorePlan plan) throws Failure {
    List<String> blocked =
        plan.claims().stream()
            .filter(it -> !Set.of("backup", "trash", "replace", "keep").contains(it.action()))
            .map(PlannedClaim::name)
            .toList();
    if (!blocked.isEmpty()) {
      throw failure(
          "nothing was restored, because these claims need a decision",
          String.join(", ", blocked),
          "See 'ashlar volume history %s/CLAIM'. Then use --exclude, --from-cluster or --backups-only, or restore the claim with 'ashlar trash restore ID --replace' or 'ashlar backup restore'."
              .formatted(namespace));
    }
  }

  private Optional<Restore> start(Api api, PlannedClaim claim)
      throws Failure, InterruptedException {
    try {
      if (claim.action().equals("backup")) {
        return Optional.of(
            api.call(
                Operations.createRestore(
                    NewRestore.builder()
                        .backup(claim.source().orElseThrow())
                        .claim(namespace + "/" + claim.name())
                        .storageClass(
                            storageClass == null ? claim.storageClass().orElse(null) : storageClass)
                        .keySecret(keySecret)
                        .build())));
      }
      if (claim.action().equals("trash")) {
        var _ =
            api.call(
                Operations.restoreTrashed(
                    claim.source().orElseThrow(), TrashRestore.builder().build()));
      }
      return Optional.empty();
    } catch (Failure failed) {
      throw new Failure(
          failed.exitCode(),
          "claim %s: %s".formatted(Terminal.printable(claim.name()), failed.getMessage()),
          (failed.remedy() + " Apply the manifests only after this command has succeeded.")
              .strip());
    }
  }
}
