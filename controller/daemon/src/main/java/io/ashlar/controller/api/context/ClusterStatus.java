package io.ashlar.controller.api.context;

import java.util.List;

/** The cluster as the API shows it; cluster.yaml describes the fields. */
public record ClusterStatus(
    String version,
    int featureLevel,
    int supportedFeatureLevel,
    List<String> featureLevelWaitsFor,
    List<Unreadable> unreadableRecords) {
  /** A record that the controller cannot decode. */
  public record Unreadable(String name, String reason) {}
}
