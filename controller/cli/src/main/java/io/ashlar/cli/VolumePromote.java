package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.Failures.Failure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Has a copy that was left behind be the volume. */
@Command(
    name = "promote",
    mixinStandardHelpOptions = true,
    description = {
      "Makes a copy that is not in sync the volume, for when all that are in sync are gone for"
          + " ever.",
      "What was written since it was left behind is lost, and so are snapshots taken since. The"
          + " volume must not be attached.",
      "Example: ashlar volume promote data node2"
    })
final class VolumePromote extends VolumeVerb {
  @Parameters(index = "1", paramLabel = "NODE", description = "That has the copy.")
  private String node;

  @Option(names = "--yes", description = "Do not ask whether this is meant.")
  private boolean yes;

  @Option(
      names = "--user-is-gone",
      description =
          "The node that used the volume last is off for ever, or has no disk of this volume:"
              + " nobody could be asked to keep it from writing.")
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
