package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.Failures.Failure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar volume cancel-rollback}. */
@Command(
    name = "cancel-rollback",
    mixinStandardHelpOptions = true,
    description = {
      "Cancels the pending rollback of a detached volume, which keeps its current content.",
      "Example: ashlar volume cancel-rollback data"
    })
final class VolumeCancelRollback extends VolumeVerb {
  @Option(
      names = "--force",
      description =
          "Cancel even if blocks may have been rewritten. The volume can then hold a mix of old and"
              + " new data, and a corrupt file system.")
  private boolean force;

  @Override
  JsonNode result(Api api, String volume) throws Failure, InterruptedException {
    return api.ask(
        "POST", VolumeCommands.path(volume) + "/cancel-rollback", object().put("force", force));
  }
}
