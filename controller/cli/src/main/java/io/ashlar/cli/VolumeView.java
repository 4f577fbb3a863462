package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Volumes for people. */
final class VolumeView implements View {
  @Override
  public List<String> columns() {
    return List.of("NAME", "ID", "SIZE", "STATE", "IN SYNC", "NODE", "CLAIM", "USED", "STORED");
  }

  @Override
  public List<String> row(JsonNode volume) {
    return List.of(
        volume.path("name").asText(),
        volume.path("id").asText(),
        Sizes.text(volume.path("sizeBytes").asLong()),
        volume.path("state").asText(),
        inSync(volume) + "/" + copies(volume),
        volume.path("node").asText("-"),
        claim(volume).orElse("-"),
        Sizes.text(volume.path("usedBytes")),
        Sizes.text(volume.path("storedBytes")));
  }

  static Optional<String> claim(JsonNode object) {
    return Optional.ofNullable(object.get("claim"))
        .map(it -> it.path("namespace").asText() + "/" + it.path("name").asText());
  }

  static String displayName(JsonNode volume) {
    return claim(volume).orElse(volume.path("name").asText());
  }

  static String pods(JsonNode volume) {
    return Format.orDash(
        volume.path("pods").valueStream().map(JsonNode::asText).collect(Collectors.joining(",")));
  }

  static List<String> clients(JsonNode volume) {
    return volume.at("/share/clients").valueStream().map(JsonNode::asText).toList();
  }

  private static void addUsage(JsonNode volume, List<List<String>> lines) {
    claim(volume).ifPresent(claim -> lines.add(List.of("Claim:", claim)));
    if (volume.has("pods")) {
      lines.add(List.of("Pods:", pods(volume)));
    }
    if (volume.has("usedBytes")) {
      lines.add(List.of("Used:", Sizes.text(volume.path("usedBytes"))));
      lines.add(List.of("Stored:", Sizes.text(volume.path("storedBytes")) + " per replica"));
      lines.add(List.of("In snapshots:", Sizes.text(volume.path("snapshotBytes"))));
    }
  }

  static long copies(JsonNode volume) {
    return volume.path("replicas").asLong() + 1;
  }

  static long inSync(JsonNode volume) {
    return volume
        .path("copies")
        .valueStream()
        .filter(copy -> copy.path("state").asText().equals("in-sync") && isReachable(copy))
        .count();
  }

  /** Controllers of the first release do not say. */
  private static boolean isReachable(JsonNode copy) {
    return copy.path("reachable").asBoolean(true);
  }

  @Override
  public String details(JsonNode volume) {
    List<List<String>> lines = new ArrayList<>();
    lines.add(List.of("Name:", volume.path("name").asText()));
    lines.add(List.of("Id:", volume.path("id").asText()));
    lines.add(List.of("Size:", Sizes.text(volume.path("sizeBytes").asLong())));
    addUsage(volume, lines);
    lines.add(
        List.of(
            "State:",
            volume.path("state").asText() + " (" + volume.path("message").asText() + ")"));
    volume
        .path("faults")
        .forEach(
            fault ->
                lines.add(
                    List.of(
                        "Fault:",
                        fault.path("kind").asText() + ": " + fault.path("detail").asText())));
    lines.add(List.of("Attached to:", volume.path("node").asText("nobody")));
    if (volume.has("share")) {
      lines.add(
          List.of(
              "NFS server:", volume.at("/share/serving").asBoolean() ? "running" : "not running"));
      lines.add(List.of("NFS clients:", Format.orDash(String.join(",", clients(volume)))));
    }
    if (volume.has("rollbackTo")) {
      lines.add(List.of("Goes back to:", volume.path("rollbackTo").asText()));
    }
    lines.add(List.of("File system:", volume.path("fileSystem").asText()));
    lines.add(List.of("Replicas:", volume.path("replicas").asText()));
    lines.add(List.of("Failure mode:", volume.path("failureMode").asText()));
    lines.add(List.of("Compression:", volume.path("compression").asText()));
    if (volume.has("encrypted")) {
      lines.add(List.of("Encrypted:", volume.path("encrypted").asText()));
    }
    volume
        .path("settings")
        .forEachEntry((key, value) -> lines.add(List.of("Setting:", key + "=" + value.asText())));
    volume.path("warnings").forEach(warning -> lines.add(List.of("Warning:", warning.asText())));
    String title = "Copies:";
    for (JsonNode copy : volume.path("copies")) {
      lines.add(List.of(title, copy.path("node").asText() + " " + copyState(copy)));
      title = "";
    }
    return Format.aligned(lines);
  }

  private static String copyState(JsonNode copy) {
    JsonNode resync = copy.path("resync");
    String state =
        copy.path("state").asText()
            + (isReachable(copy) ? "" : ", unreachable")
            + (copy.has("problem") ? ", " + copy.path("problem").asText() : "")
            + (copy.path("leaving").asBoolean() ? ", leaving" : "");
    return resync.isMissingNode()
        ? state
        : "%s, %s left".formatted(state, Sizes.text(resync.path("leftBytes").asLong()));
  }
}
