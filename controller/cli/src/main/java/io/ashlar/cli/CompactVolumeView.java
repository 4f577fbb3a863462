package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** Volumes by claim, without the generated names and ids that would overflow a screen. */
final class CompactVolumeView implements View {
  @Override
  public List<String> columns() {
    return List.of("VOLUME", "SIZE", "USED", "STORED", "STATE", "IN SYNC", "NODE", "PODS");
  }

  @Override
  public List<String> row(JsonNode volume) {
    return List.of(
        VolumeView.displayName(volume),
        Sizes.text(volume.path("sizeBytes")),
        Sizes.text(volume.path("usedBytes")),
        Sizes.text(volume.path("storedBytes")),
        volume.path("state").asText(),
        VolumeView.inSync(volume) + "/" + VolumeView.copies(volume),
        volume.path("node").asText("-"),
        VolumeView.pods(volume));
  }
}
