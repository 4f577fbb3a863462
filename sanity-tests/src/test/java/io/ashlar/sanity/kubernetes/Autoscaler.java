package io.ashlar.sanity.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Empties a node as Cluster Autoscaler does by default. Unlike {@code kubectl drain}, it evicts the
 * pods of DaemonSets too, at the same moment as the others, and waits only for the others.
 */
record Autoscaler(Kube kube) {
  private static final String EVICT_DAEMON = "cluster-autoscaler.kubernetes.io/enable-ds-eviction";

  /** Its --max-pod-eviction-time. */
  private static final long EVICTION_SECONDS = 120;

  void empty(String node) throws Exception {
    kube.kubectl("taint", "node", node, "ToBeDeletedByClusterAutoscaler=1:NoSchedule");
    String pods =
        kube.kubectl("get", "pods", "-A", "--field-selector=spec.nodeName=" + node, "-o", "json");
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> removals = new ArrayList<>();
      for (JsonNode pod : new ObjectMapper().readTree(pods).path("items")) {
        JsonNode metadata = pod.path("metadata");
        if (!metadata.at("/ownerReferences/0/kind").asText().equals("DaemonSet")) {
          removals.add(threads.submit(() -> remove(metadata)));
        } else if (!metadata.path("annotations").path(EVICT_DAEMON).asText().equals("false")) {
          removals.add(threads.submit(() -> evict(metadata)));
        }
      }
      for (Future<?> removal : removals) {
        removal.get();
      }
    }
  }

  private double remove(JsonNode pod) throws IOException, InterruptedException {
    String name = pod.path("name").asText();
    KubeWaits.await(kube, name + " is evicted", EVICTION_SECONDS, () -> isGone(pod) || evict(pod));
    return KubeWaits.await(kube, name + " has ended", EVICTION_SECONDS, () -> isGone(pod));
  }

  private boolean isGone(JsonNode pod) throws IOException, InterruptedException {
    String uid =
        kube.kubectl(
            "get",
            "pod/" + pod.path("name").asText(),
            "--namespace=" + pod.path("namespace").asText(),
            "--ignore-not-found",
            "--output=jsonpath={.metadata.uid}");
    return !uid.equals(pod.path("uid").asText());
  }

  private boolean evict(JsonNode pod) throws IOException, InterruptedException {
    String name = pod.path("name").asText();
    String url =
        "/api/v1/namespaces/%s/pods/%s/eviction".formatted(pod.path("namespace").asText(), name);
    Path request = Files.createTempFile("ashlar-eviction", ".json");
    try {
      Files.writeString(
          request,
          """
          {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "%s"}}
          """
              .formatted(name));
      return kube.kubectl("create", "--raw", url, "-f", request.toString()).contains("Success");
    } finally {
      Files.delete(request);
    }
  }
}
