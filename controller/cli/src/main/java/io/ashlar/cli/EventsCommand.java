package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.Failures.Failure;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar events}. */
@Command(
    name = "events",
    mixinStandardHelpOptions = true,
    description = "Lists recent events and changes, newest first.")
final class EventsCommand extends Verb implements View {
  @Option(names = "--volume", paramLabel = "VOLUME", description = "Only events of this volume.")
  private String volume = "";

  @Option(names = "--node", paramLabel = "NODE", description = "Only events of this node.")
  private String node = "";

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "From 1 to 1000. Default: ${DEFAULT-VALUE}.")
  private int limit = 50;

  @Override
  void run(Api api) throws Failure, InterruptedException {
    print(
        api.get(
            "/events?volume=%s&node=%s&limit=%s"
                .formatted(Api.part(volume), Api.part(node), limit)),
        this);
  }

  @Override
  public List<String> columns() {
    return List.of("TIME", "SEVERITY", "REASON", "OBJECT", "USER", "MESSAGE");
  }

  @Override
  public List<String> row(JsonNode event) {
    String object =
        VolumeView.claim(event)
            .or(
                () ->
                    Stream.of("volumeName", "volume", "node")
                        .filter(event::has)
                        .map(field -> event.path(field).asText())
                        .findFirst())
            .orElse("-");
    return List.of(
        event.path("time").asText().replaceFirst("\\.\\d+", ""),
        event.path("severity").asText(),
        event.path("reason").asText(),
        object,
        event.path("user").asText("-"),
        event.path("message").asText());
  }
}
