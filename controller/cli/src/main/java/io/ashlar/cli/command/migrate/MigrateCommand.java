package io.ashlar.cli.command.migrate;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.claim.ClaimId;
import io.ashlar.cli.claim.RemoteObjects;
import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.Kubernetes;
import io.ashlar.cli.client.binding.Document;
import io.ashlar.cli.command.Migrations;
import io.ashlar.cli.command.TerminalOperator;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.migrate.Migration;
import io.ashlar.cli.migrate.MigrationRequest;
import io.ashlar.cli.support.Failure;
import io.ashlar.model.ByteSizes;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kubectl ashlar migrate}. */
@Command(
    name = "migrate",
    mixinStandardHelpOptions = true,
    description = {
      "Moves a claim to Ashlar, or to another Ashlar class.",
      "Copies while the workload runs, stops it for a last pass, verifies the copy, binds the same"
          + " claim name to it, and starts the workload. The old volume is kept. After an"
          + " interruption, repeat the command. --timeout limits each wait, but not the copying."
    })
public final class MigrateCommand extends Verb {
  @Parameters(paramLabel = "NAMESPACE/CLAIM", description = "The PersistentVolumeClaim.")
  private String claim;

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
    ClaimId id = ClaimId.parse(claim);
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
    Migration.Outcome outcome;
    try (TerminalOperator operator = new TerminalOperator(notes(), yes, timeout())) {
      Migration migration =
          new Migration(new RemoteObjects(kubernetes), kubernetes.namespace(), id, image, operator)
              .withOperatorPaused(operatorPaused);
      outcome = rollback ? migration.rollBack() : migration.migrate(request);
    }
    print(Document.listOfRecords(List.of(outcome)), Migrations.text(outcome));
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
