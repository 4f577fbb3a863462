package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.Failures.Failure;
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
  @Option(names = "--volume", description = "Only snapshots of this volume.", defaultValue = "")
  private String volume;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Override
  void run(Api api) throws Failure, InterruptedException {
    List<JsonNode> recovered =
        api.all("/snapshots?volume=" + Api.part(volume), "id")
            .path("items")
            .valueStream()
            .filter(it -> it.path("recovered").asBoolean())
            .toList();
    if (recovered.isEmpty()) {
      out().println("there are no recovered snapshots");
      return;
    }
    if (!yes) {
      recovered.forEach(it -> notes().println(text(it)));
      notes().flush();
      Deletion.requireMeant(
          "Delete these snapshots and all their data?", "no snapshot was deleted");
    }
    for (JsonNode snapshot : recovered) {
      api.restartTimeout(timeout());
      try {
        var _ = api.ask("DELETE", "/snapshots/" + Api.part(snapshot.path("id").asText()), null);
      } catch (Failure failed) {
        if (failed.exitCode() != Failures.NOT_FOUND) {
          throw failed;
        }
      }
      out().println(text(snapshot) + " is deleted");
    }
  }

  private static String text(JsonNode snapshot) {
    return Terminal.printable(
        "snapshot %s (%s) of volume %s"
            .formatted(
                snapshot.path("name").asText(),
                snapshot.path("id").asText(),
                snapshot.path("volumeName").asText()));
  }
}
