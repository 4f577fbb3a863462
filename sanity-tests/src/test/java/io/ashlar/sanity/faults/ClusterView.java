package io.ashlar.sanity.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.sanity.cluster.Commands;
import io.ashlar.sanity.cluster.DevCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Polls the JSON API of a development cluster, which starts no JVM as the CLI would. */
record ClusterView(DevCluster cluster) {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  JsonNode await(String path, Predicate<JsonNode> wanted) throws IOException, InterruptedException {
    long endNanos = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      JsonNode response =
          new ObjectMapper()
              .readTree(
                  Commands.run(
                      30,
                      List.of(
                          "sh",
                          "-c",
                          "curl -sf -m 20 --unix-socket \"$0\" \"$1\" || echo {}",
                          cluster.apiSocket().toString(),
                          "http://ashlar/api/v1" + path)));
      if (wanted.test(response)) {
        return response;
      }
      assertThat(System.nanoTime() - endNanos)
          .as("time is left for %s: %s", path, response)
          .isNegative();
      Thread.sleep(500);
    }
  }

  JsonNode awaitFindings(String... codes) throws IOException, InterruptedException {
    return await("/status", it -> it.findValuesAsText("code").containsAll(List.of(codes)));
  }

  JsonNode awaitNoWarning() throws IOException, InterruptedException {
    return await("/status", it -> it.path("health").asText().equals("ok"));
  }

  void awaitAddress(String node, String address) throws IOException, InterruptedException {
    await("/nodes/" + node, it -> it.path("replicationAddress").asText().equals(address));
  }

  /** Until the volume has these replicas, all in sync, and no others. */
  void awaitReplicas(String volume, String... nodes) throws IOException, InterruptedException {
    await(
        "/volumes/" + volume,
        it ->
            it.path("state").asText().equals("Healthy")
                && Set.copyOf(it.path("copies").findValuesAsText("node")).equals(Set.of(nodes)));
  }
}
