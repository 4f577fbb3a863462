package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.Failures.Failure;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar cluster discard}. */
@Command(
    name = "discard",
    mixinStandardHelpOptions = true,
    description = {
      "Deletes the replicas of volumes that have no record, to free their space.",
      "These are the volumes that 'ashlar cluster recover' lists. They cannot be recovered"
          + " afterwards.",
      "Example: ashlar cluster discard --yes"
    })
final class ClusterDiscard extends Verb {
  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Option(names = "--volume", split = ",", paramLabel = "ID", description = "Only this volume.")
  private List<String> volumes = new ArrayList<>();

  @Override
  void run(Api api) throws Failure, InterruptedException {
    JsonNode plan =
        api.get("/recovery" + ClusterRecover.query("volume", volumes).replaceFirst("&", "?"));
    List<String> ids =
        volumes.isEmpty()
            ? plan.path("volumes").valueStream().map(it -> it.path("id").asText()).toList()
            : volumes;
    notes().println(new RecoveryView().details(plan));
    notes().flush();
    if (ids.isEmpty()) {
      return;
    }
    if (!yes) {
      Deletion.requireMeant("Delete these volumes and all their data?", "nothing was discarded");
    }
    ObjectNode request = object();
    ids.forEach(request.putArray("volumes")::add);
    for (JsonNode id : api.ask("POST", "/recovery/discard", request).path("volumes")) {
      out().println("volume " + id.asText() + " is discarded");
    }
  }
}
