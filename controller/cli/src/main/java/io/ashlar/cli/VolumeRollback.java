package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.Failures.Failure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Has a volume go back to a snapshot. */
@Command(
    name = "rollback",
    mixinStandardHelpOptions = true,
    description = {
      "Reverts a detached volume to one of its snapshots.",
      "Later writes are lost, unless a newer snapshot holds them. The rollback runs at the next"
          + " attach.",
      "Example: ashlar volume rollback data before-upgrade"
    })
final class VolumeRollback extends VolumeVerb {
  @Parameters(index = "1", paramLabel = "SNAPSHOT", description = "Its name or id.")
  private String snapshot;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Override
  JsonNode result(Api api, String volume) throws Failure, InterruptedException {
    if (!yes) {
      Deletion.requireMeant(
          "Discard all writes to volume " + volume + " since snapshot " + snapshot + "?",
          "volume " + volume + " was not changed");
    }
    return api.ask("PATCH", VolumeCommands.path(volume), object().put("rollbackTo", snapshot));
  }
}
