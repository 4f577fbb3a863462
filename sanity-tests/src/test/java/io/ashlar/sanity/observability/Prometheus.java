package io.ashlar.sanity.observability;

import static io.ashlar.sanity.fixture.Waits.awaitValue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.sanity.cluster.DevCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/** A real Prometheus on the controller's machine, with which it ends. */
record Prometheus(DevCluster cluster) {
  private static final String ADDRESS = "127.0.0.1:9090";
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  /** Labels the targets as the chart's PodMonitors do. */
  private static final String CONFIG =
      """
      global: {scrape_interval: 2s, evaluation_interval: 1s}
      rule_files: [alerts.yaml]
      scrape_configs:
        - job_name: ashlar
          honor_labels: true
          static_configs:
            - {targets: ["10.77.0.100:7432"], labels: {namespace: ashlar}}
            - {targets: ["10.77.0.1:7435"], labels: {namespace: ashlar, node: node1}}
            - {targets: ["10.77.0.2:7435"], labels: {namespace: ashlar, node: node2}}
            - {targets: ["10.77.0.3:7435"], labels: {namespace: ashlar, node: node3}}
      """;

  static Prometheus start(DevCluster cluster, String rules) throws IOException {
    Path home = Files.createDirectory(cluster.folder("prometheus"));
    Files.writeString(home.resolve("alerts.yaml"), rules);
    Path config = Files.writeString(home.resolve("prometheus.yaml"), CONFIG);
    List<String> command =
        List.of(
            "prometheus",
            "--config.file=" + config,
            "--storage.tsdb.path=" + home.resolve("data"),
            "--web.listen-address=" + ADDRESS);
    new ProcessBuilder(cluster.execCommand("controller", command))
        .redirectErrorStream(true)
        .redirectOutput(home.resolve("log").toFile())
        .start();
    return new Prometheus(cluster);
  }

  /** Waits until a query returns a number, and returns that series' labels. */
  JsonNode awaitData(String query) throws IOException, InterruptedException {
    return await(
            "query?query=" + java.net.URLEncoder.encode(query, StandardCharsets.UTF_8),
            "result",
            series -> !series.at("/value/1").asText().equals("NaN"))
        .path("metric");
  }

  /** Waits until an alert fires with this text in its description. */
  void awaitAlert(String name, String text) throws IOException, InterruptedException {
    await(
        "alerts",
        "alerts",
        alert ->
            alert.path("state").asText().equals("firing")
                && alert.at("/labels/alertname").asText().equals(name)
                && alert.at("/annotations/description").asText().contains(text));
  }

  private JsonNode await(String path, String list, Predicate<JsonNode> wanted)
      throws IOException, InterruptedException {
    String url = "http://" + ADDRESS + "/api/v1/" + path;
    JsonNode items =
        awaitValue(
            "a match in " + path,
            TIMEOUT,
            () ->
                new ObjectMapper()
                    .readTree(cluster.exec("controller", "curl", "-sf", url))
                    .path("data")
                    .path(list),
            all -> all.valueStream().anyMatch(wanted));
    return items.valueStream().filter(wanted).findFirst().orElseThrow();
  }
}
