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
      "Gives a volume back what one of its snapshots has; what was written since is lost, unless a"
          + " newer snapshot has it.",
      "The volume must not be attached. Whoever attaches it next waits until it is done.",
      "Example: ashlar volume rollback data before-upgrade"
    })
final class VolumeRollback extends VolumeVerb {
  @Parameters(index = "1", paramLabel = "SNAPSHOT", description = "Its name or id.")
  private String snapshot;

  @Option(names = "--yes", description = "Do not ask whether this is meant.")
  private boolean yes;

  @Override
  JsonNode result(Api api, String volume) throws Failure, InterruptedException {
    if (!yes) {
      Deletion.requireMeant(
          "Lose what was written to volume " + volume + " since snapshot " + snapshot + "?",
          "volume " + volume + " stays as it is");
    }
    return api.ask("PATCH", VolumeCommands.path(volume), object().put("rollbackTo", snapshot));
  }
}
