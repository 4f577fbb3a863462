package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.Failures.Failure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume promote}. */
@Command(
    name = "promote",
    mixinStandardHelpOptions = true,
    description = {
      "Promotes an outdated replica, when all in-sync replicas are lost for good.",
      "Writes and snapshots since it fell out of sync are lost. The volume must be detached.",
      "Example: ashlar volume promote data node2"
    })
final class VolumePromote extends VolumeVerb {
  @Parameters(index = "1", paramLabel = "NODE", description = "The node with the replica.")
  private String node;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Option(
      names = "--user-is-gone",
      description = "The last attached node could not be fenced, but is permanently off.")
  private boolean userIsGone;

  @Override
  JsonNode result(Api api, String volume) throws Failure, InterruptedException {
    if (!yes) {
      Deletion.requireMeant(
          "Lose what was written to volume %s since the copy on %s was left behind?"
              .formatted(volume, node),
          "volume " + volume + " stays as it is");
    }
    return api.ask(
        "PATCH",
        VolumeCommands.path(volume),
        object().put("promote", node).put("userIsGone", userIsGone));
  }
}
