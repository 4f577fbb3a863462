package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/** Volumes for people. */
final class VolumeView implements View {
  @Override
  public List<String> columns() {
    return List.of("NAME", "ID", "SIZE", "STATE", "IN SYNC", "NODE");
  }

  @Override
  public List<String> row(JsonNode volume) {
    return List.of(
        volume.path("name").asText(),
        volume.path("id").asText(),
        Sizes.text(volume.path("sizeBytes").asLong()),
        volume.path("state").asText(),
        inSync(volume) + "/" + copies(volume),
        volume.path("node").asText("-"));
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
    lines.add(
        List.of(
            "State:",
            volume.path("state").asText() + " (" + volume.path("message").asText() + ")"));
    lines.add(List.of("Attached to:", volume.path("node").asText("nobody")));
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
            + (copy.path("leaving").asBoolean() ? ", leaving" : "");
    return resync.isMissingNode()
        ? state
        : "%s, %s left".formatted(state, Sizes.text(resync.path("leftBytes").asLong()));
  }
}
