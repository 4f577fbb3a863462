package io.ashlar.cli.view;

import io.ashlar.cli.client.generated.Cluster;
import java.util.List;

/** The cluster status as text. */
public final class ClusterView implements View<Cluster> {
  @Override
  public List<String> columns() {
    return List.of("VERSION", "FEATURE LEVEL");
  }

  @Override
  public List<String> row(Cluster cluster) {
    return List.of(cluster.version(), level(cluster));
  }

  private static String level(Cluster cluster) {
    return cluster.featureLevel() + " of " + cluster.supportedFeatureLevel();
  }

  @Override
  public String details(Cluster cluster) {
    Details lines =
        new Details().add("Version", cluster.version()).add("Feature level", level(cluster));
    cluster.featureLevelWaitsFor().forEach(reason -> lines.add("Waiting", reason));
    cluster
        .unreadableRecords()
        .forEach(it -> lines.add("Unreadable", it.name() + ": " + it.reason()));
    return lines.text();
  }
}
