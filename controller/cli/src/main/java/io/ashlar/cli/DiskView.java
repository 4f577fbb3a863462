package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** Disks as text. */
final class DiskView implements View {
  @Override
  public List<String> columns() {
    return List.of("NODE", "ID", "STATE", "SIZE", "FREE", "SHARDS", "PATH", "DETAIL");
  }

  @Override
  public List<String> row(JsonNode disk) {
    return List.of(
        disk.path("node").asText(),
        Format.orDash(disk.path("id").asText()),
        disk.path("state").asText(),
        Sizes.text(disk.path("totalBytes")),
        Sizes.text(disk.path("freeBytes")),
        disk.path("shards").asText(),
        disk.path("path").asText(),
        disk.path("detail").asText());
  }
}
