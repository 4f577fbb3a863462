package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** Snapshots for people. */
final class SnapshotView implements View {
  @Override
  public List<String> columns() {
    return List.of("NAME", "ID", "VOLUME", "SIZE", "CREATED", "CLAIM");
  }

  @Override
  public List<String> row(JsonNode snapshot) {
    return List.of(
        snapshot.path("name").asText(),
        snapshot.path("id").asText(),
        volume(snapshot),
        Sizes.text(snapshot.path("sizeBytes").asLong()),
        snapshot.path("created").asText(),
        VolumeView.claim(snapshot).orElse("-"));
  }

  private static String volume(JsonNode snapshot) {
    String name = snapshot.path("volumeName").asText();
    return snapshot.path("volumeDeleted").asBoolean() ? name + " (deleted)" : name;
  }

  @Override
  public String details(JsonNode snapshot) {
    return Format.aligned(
        List.of(
            List.of("Name:", snapshot.path("name").asText()),
            List.of("Id:", snapshot.path("id").asText()),
            List.of("Volume:", volume(snapshot)),
            List.of("Size:", Sizes.text(snapshot.path("sizeBytes").asLong())),
            List.of("Created:", snapshot.path("created").asText())));
  }
}
