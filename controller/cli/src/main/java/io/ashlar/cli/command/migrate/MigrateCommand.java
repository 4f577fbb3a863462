package io.ashlar.cli.command.migrate;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.claim.ClaimId;
import io.ashlar.cli.claim.RemoteObjects;
import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.Kubernetes;
import io.ashlar.cli.client.binding.Document;
import io.ashlar.cli.command.ClaimSelection;
import io.ashlar.cli.command.Migrations;
import io.ashlar.cli.command.TerminalOperator;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.migrate.Migration;
import io.ashlar.cli.migrate.MigrationRequest;
import io.ashlar.cli.migrate.SelectedClaims;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.model.ByteSizes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kubectl ashlar migrate}. */
@Command(
    name = "migrate",
    mixinStandardHelpOptions = true,
    description = {
      "Moves claims to Ashlar, or to another Ashlar class.",
      "Copies while the workload runs, stops it for a last pass, verifies the copy, binds the same"
          + " claim name to it, and starts the workload. The old volume is kept. After an"
          + " interruption, repeat the command. --timeout limits each wait, but not the copying."
    })
public final class MigrateCommand extends Verb implements ClaimSelection.User {
  @Parameters(
      arity = "0..*",
      paramLabel = "NAMESPACE/CLAIM",
      description = "The claims, which move one after the other. Default: all of the namespace.")
  private List<String> claims = new ArrayList<>();

  @Option(
      names = {"-l", "--selector"},
      paramLabel = "LABELS",
      description = "Only the namespace's claims with these labels.")
  private String selector = "";

  @Option(
      names = "--storage-class",
      paramLabel = "NAME",
      description = "An Ashlar class. Default: the only one, the default one, or ashlar.")
  private String storageClass = "";

  @Option(
      names = "--size",
      paramLabel = "SIZE",
      description = "Of the new volume. Default: the old volume's capacity.")
  private String size = "";

  @Option(
      names = "--sector-size",
      paramLabel = "BYTES",
      description = "512 or 4096. Default for raw block from another driver: 512.")
  private String sectorSize = "";

  @Option(
      names = "--copy-only",
      description = "End after the first pass, without stopping the workload.")
  private boolean copyOnly;

  @Option(
      names = "--rollback",
      description = "Cancel an unfinished migration, or bind the claim to its old volume again.")
  private boolean rollback;

  @Option(
      names = "--image",
      paramLabel = "IMAGE",
      description = "Ashlar's image, for the copy pods. Default: that of the node daemons.")
  private String image = "";

  @Option(
      names = "--operator-paused",
      description = "Confirm that the operator that controls the claim will not create it again.")
  private boolean operatorPaused;

  @Option(names = "--yes", description = "Do not ask before stopping the workload.")
  private boolean yes;

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    require(claims.isEmpty() || selector.isEmpty(), "give either claims or --selector");
    require(
        sectorSize.matches("|512|4096"),
        "invalid --sector-size '%s': expected 512 or 4096",
        sectorSize);
    require(
        !rollback || (!copyOnly && (storageClass + size + sectorSize).isEmpty()),
        "--rollback cannot be combined with --storage-class, --size, --sector-size or --copy-only");
    MigrationRequest request =
        new MigrationRequest(storageClass, quantity(size), sectorSize, copyOnly);
    require(api.kubernetes().isPresent(), "migrate needs 'kubectl ashlar'");
    Kubernetes kubernetes = api.kubernetes().orElseThrow();
    List<ClaimId> ids =
        claims.isEmpty()
            ? SelectedClaims.in(kubernetes, namespace().orElseThrow(), selector)
            : named();
    require(ids.size() == 1 || size.isEmpty(), "--size applies to one claim");
    List<Migration.Outcome> outcomes = new ArrayList<>();
    try (TerminalOperator operator = new TerminalOperator(notes(), yes, timeout())) {
      for (ClaimId id : ids) {
        if (ids.size() > 1) {
          operator.announce("Claim " + id);
        }
        Migration migration =
            new Migration(
                    new RemoteObjects(kubernetes), kubernetes.namespace(), id, image, operator)
                .withOperatorPaused(operatorPaused);
        if (!rollback) {
          outcomes.add(migration.migrate(request));
        } else if (!claims.isEmpty() || migration.isRecorded()) {
          outcomes.add(migration.rollBack());
        }
      }
    } finally {
      // Also after a failure, the user needs to know which claims have moved.
      if (!outcomes.isEmpty()) {
        print(
            Document.listOfRecords(outcomes),
            outcomes.stream().map(Migrations::text).collect(Collectors.joining()));
      }
    }
    if (outcomes.isEmpty()) {
      throw new Failure(ExitCodes.NOT_FOUND, "no selected claim has a migration to roll back");
    }
  }

  private List<ClaimId> named() throws Failure, InterruptedException {
    List<ClaimId> ids = new ArrayList<>();
    for (String claim : claims) {
      ids.add(ClaimId.parse(claim.contains("/") ? claim : namespace().orElse("") + "/" + claim));
    }
    return ids;
  }

  /** Rounded up to whole mebibytes. */
  private static String quantity(String size) {
    if (size.isEmpty()) {
      return "";
    }
    long mebibytes = Math.ceilDiv(ByteSizes.parse(size), 1 << 20);
    require(mebibytes > 0, "--size must be positive");
    return mebibytes % 1024 == 0 ? mebibytes / 1024 + "Gi" : mebibytes + "Mi";
  }
}
