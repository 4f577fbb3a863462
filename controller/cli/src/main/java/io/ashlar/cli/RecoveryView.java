package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A recovery plan as text. */
final class RecoveryView implements View {
  @Override
  public List<String> columns() {
    return List.of("VOLUME", "ID", "SIZE", "SNAPSHOTS", "REPLICAS ON", "STATE");
  }

  @Override
  public List<String> row(JsonNode volume) {
    return List.of(
        label(volume),
        volume.path("id").asText(),
        Sizes.text(volume.path("sizeBytes").asLong()),
        volume.path("snapshots").asText(),
        join(volume.path("nodes")),
        volume.path("state").asText());
  }

  @Override
  public String details(JsonNode plan) {
    StringBuilder text =
        new StringBuilder("Searched the disks of: " + join(plan.path("nodes")) + "\n");
    if (!plan.path("absentNodes").isEmpty()) {
      text.append("Not responding: ").append(join(plan.path("absentNodes"))).append('\n');
    }
    if (plan.path("volumes").isEmpty()) {
      return text + "No replica there lacks a record.\n";
    }
    List<List<String>> rows = new ArrayList<>(List.of(columns()));
    plan.path("volumes").forEach(volume -> rows.add(row(volume)));
    text.append('\n').append(Format.aligned(rows)).append('\n');
    for (JsonNode volume : plan.path("volumes")) {
      if (!volume.path("detail").asText().isEmpty()) {
        text.append(label(volume))
            .append(": ")
            .append(Terminal.printable(volume.path("detail").asText()))
            .append('\n');
      }
    }
    return text.toString();
  }

  private static String label(JsonNode volume) {
    return Stream.of("claim", "name", "id")
        .map(field -> Terminal.printable(volume.path(field).asText()))
        .filter(it -> !it.isEmpty())
        .findFirst()
        .orElseThrow();
  }

  private static String join(JsonNode nodes) {
    return nodes.isEmpty()
        ? "no node"
        : nodes.valueStream().map(JsonNode::asText).collect(Collectors.joining(","));
  }
}
