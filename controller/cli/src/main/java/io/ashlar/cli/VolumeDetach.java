package io.ashlar.cli;

import static io.ashlar.model.Invariants.require;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.Failures.Failure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume detach}. */
@Command(
    name = "detach",
    mixinStandardHelpOptions = true,
    description = "Revokes a node's access to a volume, outside Kubernetes.")
final class VolumeDetach extends Verb {
  @Parameters(index = "0", paramLabel = "VOLUME", description = "Its name or id.")
  private String volume;

  @Option(
      names = "--force",
      description =
          "Fence the node if it has not unmounted the volume. Its unsynced writes are lost.")
  private boolean force;

  @Option(names = "--node", description = "The node to detach. Required for a shared volume.")
  private String node;

  @Override
  void run(Api api) throws Failure, InterruptedException {
    JsonNode found = api.get(VolumeCommands.path(volume));
    require(
        node != null || !found.has("share"),
        "volume %s is shared: give --node, one of %s",
        volume,
        VolumeView.clients(found));
    if (node != null || found.has("node")) {
      var _ =
          api.ask(
              "DELETE",
              VolumeAttach.path(found, node != null ? node : found.path("node").asText())
                  + "?force="
                  + force,
              null);
    }
    String path = VolumeCommands.path(found.path("id").asText());
    JsonNode now = api.get(path);
    while (now.path("state").asText().equals("Fencing")) {
      api.pauseUnlessOver(now.path("message").asText());
      now = api.get(path);
    }
    print(
        now,
        "volume " + volume + " is detached" + (node == null ? "" : " from node " + node) + "\n");
  }
}
