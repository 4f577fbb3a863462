package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/** Nodes for people. */
final class NodeView implements View {
  @Override
  public List<String> columns() {
    return List.of(
        "NAME", "STATE", "SIZE", "FREE", "COPIES", "ATTACHED", "VERSION", "ZONE", "FRONT-END");
  }

  @Override
  public List<String> row(JsonNode node) {
    return List.of(
        node.path("name").asText(),
        state(node),
        Sizes.text(sum(node, "totalBytes")),
        Sizes.text(sum(node, "freeBytes")),
        node.path("copies").asText(),
        node.path("attached").asText(),
        node.path("version").asText(),
        Format.orDash(node.path("zone").asText()),
        frontEnd(node));
  }

  private static String frontEnd(JsonNode node) {
    return Format.orDash(node.path("frontEnd").asText())
        + (node.has("frontEndWarning") ? " (limited)" : "");
  }

  private static String state(JsonNode node) {
    String state = node.path("reachable").asBoolean() ? "reachable" : "silent";
    String scheduling = node.path("scheduling").asText();
    return state
        + (scheduling.equals("active") ? "" : ", " + scheduling)
        + (node.path("computeOnly").asBoolean() ? ", compute-only" : "");
  }

  private static long sum(JsonNode node, String field) {
    long sum = 0;
    for (JsonNode pool : node.path("pools")) {
      sum += pool.path(field).asLong();
    }
    return sum;
  }

  @Override
  public String details(JsonNode node) {
    List<List<String>> lines = new ArrayList<>();
    lines.add(List.of("Name:", node.path("name").asText()));
    lines.add(List.of("State:", state(node)));
    lines.add(List.of("Version:", node.path("version").asText()));
    lines.add(List.of("Front-end:", frontEnd(node)));
    if (node.has("frontEndWarning")) {
      lines.add(List.of("Warning:", node.path("frontEndWarning").asText()));
    }
    for (JsonNode pool : node.path("pools")) {
      lines.add(
          List.of(
              "Pool " + pool.path("name").asText() + ":",
              "%s, %s free%s"
                  .formatted(
                      Sizes.text(pool.path("totalBytes").asLong()),
                      Sizes.text(pool.path("freeBytes").asLong()),
                      pool.path("failed").asBoolean() ? ", failed" : "")));
    }
    lines.add(
        List.of(
            "Copies:",
            "%s, %s provisioned"
                .formatted(
                    node.path("copies").asText(),
                    Sizes.text(node.path("provisionedBytes").asLong()))));
    node.path("disks")
        .forEach(
            disk ->
                lines.add(
                    List.of(
                        "Disk:", disk.path("path").asText() + " " + disk.path("state").asText())));
    lines.add(List.of("Attached:", node.path("attached").asText()));
    node.path("topology")
        .properties()
        .forEach(
            label ->
                lines.add(List.of("Topology:", label.getKey() + "=" + label.getValue().asText())));
    lines.add(List.of("Replication:", node.path("replicationAddress").asText()));
    return Format.aligned(lines);
  }
}
