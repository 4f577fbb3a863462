package io.ashlar.cli.command.snapshot;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Snapshot;
import io.ashlar.cli.command.Confirmation;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.Terminal;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Deletes the snapshots that lost their names in a metadata recovery. */
@Command(
    name = "delete-recovered",
    mixinStandardHelpOptions = true,
    description = {
      "Deletes the snapshots that a metadata recovery named recovered-N.",
      "Lists them first. A user may have taken some, and a VolumeSnapshot may refer to them."
    })
final class SnapshotDeleteRecovered extends Verb {
  @Option(
      names = "--volume",
      paramLabel = "VOLUME",
      description = "Only snapshots of this volume.",
      defaultValue = "")
  private String volume;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    List<Snapshot> recovered =
        api.all(Operations.listSnapshots().volume(volume), Snapshot::id).stream()
            .filter(it -> it.recovered().orElse(false))
            .toList();
    if (recovered.isEmpty()) {
      out().println("there are no recovered snapshots");
      return;
    }
    if (!yes) {
      recovered.forEach(it -> notes().println(text(it)));
      notes().flush();
      Confirmation.ask("Delete these snapshots and all their data?", "no snapshot was deleted");
    }
    for (Snapshot snapshot : recovered) {
      api.restartTimeout(timeout());
      try {
        api.send(Operations.deleteSnapshot(snapshot.id()));
      } catch (Failure failed) {
        if (failed.exitCode() != ExitCodes.NOT_FOUND) {
          throw failed;
        }
      }
      out().println(text(snapshot) + " is deleted");
    }
  }

  private static String text(Snapshot snapshot) {
    return Terminal.printable(
        "snapshot %s (%s) of volume %s"
            .formatted(snapshot.name(), snapshot.id(), snapshot.volumeName()));
  }
}
