package io.ashlar.cli;

import static io.ashlar.model.Invariants.require;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.Failures.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume stop-waiting}. */
@Command(
    name = "stop-waiting",
    mixinStandardHelpOptions = true,
    description = {
      "Ends the wait for missing replicas after a power loss.",
      "All flushed (fsynced) data is kept. Unflushed writes that survived only on the missing"
          + " replicas are discarded, and a mount that outlived the power loss gets I/O errors."
          + " The same happens by itself after five minutes.",
      "Example: ashlar volume stop-waiting data"
    })
final class VolumeStopWaiting extends Verb {
  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "VOLUME",
      description = "Its name, id or NAMESPACE/CLAIM.")
  private String volume;

  @Option(names = "--all", description = "Every volume that waits, or would when it is used.")
  private boolean all;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Override
  void run(Api api) throws Failure, InterruptedException {
    require(all == (volume == null), "give either VOLUME or --all");
    String id = all ? "" : api.get(VolumeCommands.path(volume)).path("id").asText();
    List<JsonNode> waits =
        api.get("/power-loss-waits")
            .path("items")
            .valueStream()
            .filter(wait -> all || wait.path("id").asText().equals(id))
            .toList();
    if (!waits.isEmpty() && !yes) {
      Deletion.requireMeant(question(waits), "the wait was not ended");
    }
    ObjectNode result = object();
    ArrayNode items = result.putArray("items");
    StringBuilder text = new StringBuilder();
    List<Failure> failures = new ArrayList<>();
    for (JsonNode wait : waits) {
      String name = Terminal.printable(wait.path("name").asText());
      try {
        api.restartTimeout(timeout());
        JsonNode outcome =
            api.ask(
                "POST", VolumeCommands.path(wait.path("id").asText()) + "/stop-waiting", object());
        items.addObject().put("id", wait.path("id").asText()).setAll((ObjectNode) outcome);
        text.append(
            outcome.path("stopped").asBoolean()
                ? "volume %s continues without %s\n".formatted(name, missing(List.of(outcome)))
                : "volume %s no longer waits\n".formatted(name));
      } catch (Failure failed) {
        if (!all) {
          throw failed;
        }
        failures.add(failed);
        notes().println("volume " + name + ": " + Terminal.printable(failed.getMessage()));
      }
    }
    if (waits.isEmpty()) {
      text.append(
              all ? "no volume waits" : "volume " + Terminal.printable(volume) + " does not wait")
          .append(" for replicas after a power loss\n");
    }
    print(result, text.toString());
    if (!failures.isEmpty()) {
      throw new Failure(
          failures.getFirst().exitCode(),
          "%d of %d waits were not ended".formatted(failures.size(), waits.size()),
          "Resolve the errors above and repeat the command.");
    }
  }

  private static String question(List<JsonNode> waits) {
    boolean inUse = waits.stream().anyMatch(wait -> wait.path("inUse").asBoolean());
    return "Discard the unflushed writes to %s that survived only on %s%s?"
        .formatted(
            waits.size() == 1
                ? "volume " + Terminal.printable(waits.getFirst().path("name").asText())
                : waits.size() + " volumes",
            missing(waits),
            inUse ? ", and fail the mounts that outlived the power loss" : "");
  }

  private static String missing(List<JsonNode> waits) {
    return waits.stream()
        .flatMap(wait -> wait.path("missingNodes").valueStream())
        .map(node -> Terminal.printable(node.asText()))
        .distinct()
        .sorted()
        .collect(Collectors.joining(", "));
  }
}
