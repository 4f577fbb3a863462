package io.ashlar.cli.preflight;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.client.ContainerImages;
import io.ashlar.cli.client.Kubernetes;
import io.ashlar.cli.support.Failure;
import io.ashlar.network.NetworkSelector;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs {@link HostChecks} in a short-lived pod on each Kubernetes node, then {@link NetworkChecks}
 * in another.
 */
public final class NodeProbes {
  private static final Set<String> PULL_ERRORS =
      Set.of("ErrImagePull", "ErrImageNeverPull", "ImagePullBackOff", "InvalidImageName");

  /** By default, the daemon's last port is 7435 and the NFS gateway's 7437. */
  private static final int SPARE_PORT_OFFSET = 3;

  /** In a large cluster, a node tests only this many on either side of it, by name. */
  private static final int NEIGHBOURS = 8;

  /** What a pod has found, and its node's primary address. */
  record Result(List<Check> checks, String hostIp) {
    /** Empty if the pod did not run, or the node lacks the storage network. */
    Optional<String> replicationHost() {
      Optional<Check> selected = named(NetworkChecks.ADDRESS);
      return selected.isPresent()
          ? selected
              .filter(it -> it.result() == Check.Result.ok)
              .map(it -> it.detail().split(" ", 2)[0])
          : named(HostChecks.PORTS).map(_ -> hostIp).filter(it -> !it.isEmpty());
    }

    boolean hasPortsInUse() {
      return named(HostChecks.PORTS).filter(it -> it.result() != Check.Result.ok).isPresent();
    }

    private Optional<Check> named(String name) {
      return checks.stream().filter(it -> it.name().equals(name)).findFirst();
    }
  }

  private final List<Integer> ports;
  private final Kubernetes kubernetes;
  private final String pods;
  private final ObjectNode template = Kubernetes.template("preflight-pod");

  public NodeProbes(ClusterChecks cluster, String image, Path dataDir, List<Integer> ports) {
    kubernetes = cluster.kubernetes();
    this.ports = ports;
    pods = Kubernetes.inNamespace(cluster.namespace(), "/pods");
    ContainerImages.set(template.withObject("/spec/containers/0"), image);
    ports.forEach(port -> template.withArray("/spec/containers/0/args").add("--ports=" + port));
    template.withObject("/spec/volumes/0/hostPath").put("path", dataDir.toString());
  }

  public List<Check> run(
      List<String> nodes, Optional<NetworkSelector> storageNetwork, Duration timeout)
      throws Failure, InterruptedException {
    List<String> arguments = storageNetwork.stream().map(it -> "--storage-network=" + it).toList();
    SortedMap<String, List<String>> everyNode = new TreeMap<>();
    nodes.forEach(node -> everyNode.put(node, arguments));
    SortedMap<String, Result> hosts = runPods(everyNode, timeout);
    SortedMap<String, Result> links = runPods(networkArguments(hosts, ports), timeout);
    return nodes.stream()
        .flatMap(node -> Stream.of(hosts, links).flatMap(it -> Stream.ofNullable(it.get(node))))
        .flatMap(it -> it.checks().stream())
        .toList();
  }

  /** Whom each node tests. The relation is symmetric, as {@link NetworkChecks} needs it. */
  static SortedMap<String, List<String>> networkArguments(
      SortedMap<String, Result> hosts, List<Integer> ports) {
    int replicationPort = ports.size() > 1 ? ports.get(1) : Peer.REPLICATION_PORT;
    // Near the daemon's ports, so that a firewall's range for those covers it.
    int port =
        hosts.values().stream().anyMatch(Result::hasPortsInUse)
            ? Collections.max(ports) + SPARE_PORT_OFFSET
            : replicationPort;
    List<String> names = new ArrayList<>();
    List<String> peers = new ArrayList<>();
    hosts.forEach((node, result) ->
        result
            .replicationHost()
            .ifPresent(host -> {
              names.add(node);
              peers.add(
                  "%s=%s:%d".formatted(node, host.contains(":") ? "[" + host + "]" : host, port));
            }));
    SortedMap<String, List<String>> arguments = new TreeMap<>();
    for (int index = 0; index < peers.size() && peers.size() > 1; index++) {
      arguments.put(
          names.get(index),
          List.of(
              IntStream.rangeClosed(index - NEIGHBOURS, index + NEIGHBOURS)
                  .map(it -> Math.floorMod(it, peers.size()))
                  .distinct()
                  .sorted()
                  .mapToObj(peers::get)
                  .collect(Collectors.joining(",", "--peers=", ""))));
    }
    return arguments;
  }

  /** One pod for each node, with these further arguments. */
  private SortedMap<String, Result> runPods(
      SortedMap<String, List<String>> arguments, Duration timeout)
      throws Failure, InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    SortedMap<String, String> started = new TreeMap<>();
    try {
      for (Map.Entry<String, List<String>> node : arguments.entrySet()) {
        ObjectNode pod = template.deepCopy();
        pod.withObject("/spec").put("nodeName", node.getKey());
        node.getValue().forEach(pod.withArray("/spec/containers/0/args")::add);
        started.put(
            node.getKey(),
            pods + "/" + kubernetes.request("POST", pods, pod).at("/metadata/name").asText());
      }
      SortedMap<String, Result> results = new TreeMap<>();
      for (Map.Entry<String, String> node : started.entrySet()) {
        results.put(node.getKey(), await(node.getKey(), node.getValue(), deadline));
      }
      return results;
    } finally {
      for (String pod : started.values()) {
        var _ = kubernetes.send("DELETE", pod, _ -> {});
      }
    }
  }

  private Result await(String node, String pod, long deadline)
      throws Failure, InterruptedException {
    while (true) {
      JsonNode status = kubernetes.get(pod).path("status");
      JsonNode state = status.at("/containerStatuses/0/state");
      if (state.has("terminated")) {
        return new Result(
            parse(node, kubernetes.text(pod + "/log")), status.path("hostIP").asText());
      }
      String message = state.at("/waiting/message").asText();
      if (message.contains("not a shared mount")) {
        return new Result(notShared(node), "");
      }
      String reason =
          state.at("/waiting/reason").asText(status.path("message").asText("timed out"));
      if (PULL_ERRORS.contains(reason)
          || status.path("phase").asText().equals("Failed")
          || System.nanoTime() - deadline > 0) {
        return new Result(notRun(node, reason), "");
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

  private static List<Check> notShared(String node) {
    return List.of(
        Check.required(
            node,
            "mounts",
            false,
            "not shared, so no volume could be mounted for a pod",
            "Run 'mount --make-rshared /' on the node. For k3d, create the cluster with"
                + " K3D_FIX_MOUNTS=1."));
  }

  private static List<Check> notRun(String node, String reason) {
    return List.of(
        Check.required(
            node,
            "image",
            false,
            "the check did not run: " + reason,
            "Make sure that the node has the image or can pull it, and that it suits the node's"
                + " architecture."));
  }
}
