package io.ashlar.cli.internal.preflight;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.internal.Failure;
import io.ashlar.cli.internal.client.Kubernetes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs {@link HostChecks} in a short-lived pod on each Kubernetes node. */
public final class NodeProbes {
  private static final Set<String> PULL_ERRORS =
      Set.of("ErrImagePull", "ImagePullBackOff", "InvalidImageName");

  private final Kubernetes kubernetes;
  private final String pods;
  private final ObjectNode template = Kubernetes.template("preflight-pod");

  public NodeProbes(ClusterChecks cluster, String image, Path dataDir, List<Integer> ports) {
    kubernetes = cluster.kubernetes();
    pods = Kubernetes.inNamespace(cluster.namespace(), "/pods");
    template.withObject("/spec/containers/0").put("image", image);
    ports.forEach(port -> template.withArray("/spec/containers/0/args").add("--ports=" + port));
    template.withObject("/spec/volumes/0/hostPath").put("path", dataDir.toString());
  }

  public List<Check> run(List<String> nodes, Duration timeout)
      throws Failure, InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    Map<String, String> started = new HashMap<>();
    try {
      for (String node : nodes) {
        template.withObject("/spec").put("nodeName", node);
        started.put(
            node,
            pods + "/" + kubernetes.request("POST", pods, template).at("/metadata/name").asText());
      }
      List<Check> checks = new ArrayList<>();
      for (String node : nodes) {
        checks.addAll(await(node, started.get(node), deadline));
      }
      return checks;
    } finally {
      for (String pod : started.values()) {
        var _ = kubernetes.send("DELETE", pod, _ -> {});
      }
    }
  }

  private List<Check> await(String node, String pod, long deadline)
      throws Failure, InterruptedException {
    while (true) {
      JsonNode status = kubernetes.get(pod).path("status");
      JsonNode state = status.at("/containerStatuses/0/state");
      if (state.has("terminated")) {
        return parse(node, kubernetes.text(pod + "/log"));
      }
      String reason =
          state.at("/waiting/reason").asText(status.path("message").asText("timed out"));
      if (PULL_ERRORS.contains(reason)
          || status.path("phase").asText().equals("Failed")
          || System.nanoTime() - deadline > 0) {
        return notRun(node, reason);
      }
      Thread.sleep(Duration.ofSeconds(1));
    }
  }

  /** The log mixes the JSON with standard error. */
  static List<Check> parse(String node, String log) {
    String json = log.lines().filter(line -> line.matches("[{} ].*")).collect(Collectors.joining());
    ObjectMapper mapper = new ObjectMapper();
    try {
      return Stream.of(mapper.treeToValue(mapper.readTree(json).required("items"), Check[].class))
          .map(check -> check.about(node))
          .toList();
    } catch (IOException | IllegalArgumentException unexpected) {
      return notRun(node, log.strip());
    }
  }

  private static List<Check> notRun(String node, String reason) {
    return List.of(
        Check.required(
            node,
            "image",
            false,
            "the check did not run: " + reason,
            "Make sure that the node can pull the image, and that it suits the node's"
                + " architecture."));
  }
}
