package io.ashlar.sanity.compat;

import static io.ashlar.sanity.compat.FixtureCluster.NODE;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.csi.v1.CreateVolumeRequest;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.testing.Eventually;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Lists interfaces by probing running daemons. */
record LiveFacts(FixtureCluster cluster) {
  private static final Pattern SAMPLE = Pattern.compile("(ashlar_\\w+)(.*)");
  private static final Pattern LABEL = Pattern.compile("(\\w+)=\"");

  /** The served OpenAPI document, and which of its routes reach a handler. */
  Set<String> jsonApi() throws IOException, InterruptedException {
    JsonNode document = cluster.get("/openapi.json");
    Set<String> facts = SchemaFacts.ofOpenApi(document);
    assertThat(isServed("GET", "/no-such-route")).isFalse();
    for (Route route : Route.all(document)) {
      if (isServed(route.method(), route.path().replaceAll("\\{\\w+}", "absent"))) {
        facts.add(route.method() + " " + route.path() + " is served");
      }
    }
    return facts;
  }

  private boolean isServed(String method, String path) throws IOException, InterruptedException {
    String code = cluster.request(method, path, Map.of()).path("code").asText();
    return !Set.of("http", "internal").contains(code);
  }

  /** Names, types and labels, once both daemons have served a volume. */
  Set<String> metrics() throws Exception {
    var _ = cluster.open(cluster.volume("attached"));
    Eventually.await(() -> cluster.metrics("controller").contains("volume=\""));
    Set<String> facts = new TreeSet<>();
    addMetrics(facts, "controller ", cluster.metrics("controller"));
    addMetrics(facts, "node ", cluster.metrics(NODE));
    return facts;
  }

  private static void addMetrics(Set<String> facts, String daemon, String scrape) {
    for (String line : scrape.lines().toList()) {
      Matcher sample = SAMPLE.matcher(line);
      if (line.startsWith("# TYPE ")) {
        facts.add(daemon + line.substring("# TYPE ".length()));
      } else if (sample.matches()) {
        String name = daemon + sample.group(1);
        facts.add(name);
        LABEL
            .matcher(sample.group(2))
            .results()
            .forEach(label -> facts.add(name + " label " + label.group(1)));
      }
    }
  }

  /** Provisions a volume with each StorageClass parameter value, and notes the effect. */
  Set<String> parameters() throws IOException, InterruptedException {
    Set<String> facts = new TreeSet<>();
    for (String prefix : List.of("ashlar.io/", "storageos.com/")) {
      probe(facts, prefix + "replicas", "/replicas", "0", "1", "5");
      probe(facts, prefix + "failure-mode", "/failureMode", "soft", "hard", "alwayson", "0");
      probe(facts, prefix + "compression", "/compression", "none", "lz4", "zstd");
      probe(facts, prefix + "nocompress", "/compression", "true", "false");
      probe(facts, prefix + "encryption", "/parameters/ashlar.io~1encryption", "true", "false");
    }
    return facts;
  }

  private void probe(Set<String> facts, String key, String field, String... values)
      throws IOException, InterruptedException {
    for (String value : values) {
      String setting = key + "=" + value;
      CreateVolumeRequest.Builder request =
          FixtureCluster.newVolume(setting, 1 << 20, CsiVolume.BLOCK, Map.of());
      if (key.endsWith("/replicas")) {
        request.clearParameters();
      }
      try {
        String id = CsiVolume.create(cluster.machines(), request.putParameters(key, value)).id();
        facts.add(setting);
        facts.add(setting + " sets " + field + " to " + cluster.get("/volumes/" + id).at(field));
      } catch (StatusRuntimeException refused) {
        if (refused.getStatus().getCode() != Status.Code.RESOURCE_EXHAUSTED) {
          throw refused;
        }
        facts.add(setting); // valid, but it needs more nodes than the fixture has
      }
    }
  }
}
