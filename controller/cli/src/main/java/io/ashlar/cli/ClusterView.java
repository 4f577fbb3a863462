package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/** The cluster status as text. */
final class ClusterView implements View {
  @Override
  public List<String> columns() {
    return List.of("VERSION", "FEATURE LEVEL");
  }

  @Override
  public List<String> row(JsonNode cluster) {
    return List.of(cluster.path("version").asText(), level(cluster));
  }

  private static String level(JsonNode cluster) {
    return cluster.path("featureLevel").asText()
        + " of "
        + cluster.path("supportedFeatureLevel").asText();
  }

  @Override
  public String details(JsonNode cluster) {
    List<List<String>> lines = new ArrayList<>();
    lines.add(List.of("Version:", cluster.path("version").asText()));
    lines.add(List.of("Feature level:", level(cluster)));
    cluster
        .path("featureLevelWaitsFor")
        .forEach(reason -> lines.add(List.of("Waiting:", reason.asText())));
    for (JsonNode record : cluster.path("unreadableRecords")) {
      lines.add(
          List.of(
              "Unreadable:", record.path("name").asText() + ": " + record.path("reason").asText()));
    }
    return Format.aligned(lines);
  }
}
