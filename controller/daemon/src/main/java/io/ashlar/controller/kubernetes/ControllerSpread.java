package io.ashlar.controller.kubernetes;

import io.ashlar.env.Clock;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Spreads controllers that all run on one node, as after the other node's outage. Their
 * anti-affinity applies only when a pod is scheduled, so the leader deletes another controller's
 * pod once a second node has been available for a while.
 */
public final class ControllerSpread {
  public static final Duration INTERVAL = Duration.ofSeconds(20);

  private static final Logger log = LoggerFactory.getLogger(ControllerSpread.class);

  /** A node that flaps gets no controller. */
  private static final Duration SETTLE = Duration.ofMinutes(1);

  /** Limits the churn if the scheduler chooses the same node again. */
  private static final Duration RETRY = Duration.ofHours(1);

  private final KubernetesClient client;
  private final String namespace;
  private final String ownPod;
  private final Clock clock;
  private Map<String, Long> availableSinceNanos = Map.of();
  private long nextMoveNanos;
  private volatile Optional<String> sharedNode = Optional.empty();

  public ControllerSpread(KubernetesClient client, String namespace, String ownPod, Clock clock) {
    this.client = client;
    this.namespace = namespace;
    this.ownPod = ownPod;
    this.clock = clock;
    this.nextMoveNanos = clock.nanos();
  }

  /** The node that runs all controllers although another one could run one. Any thread. */
  public Optional<String> sharedNode() {
    return sharedNode;
  }

  /** Called periodically, by one thread. */
  public void step(boolean mayMove) {
    long now = clock.nanos();
    List<Pod> pods = controllers();
    Map<String, Long> available = new HashMap<>();
    if (isSettled(pods)) {
      PodSpec first = pods.getFirst().getSpec();
      if (pods.stream().allMatch(it -> it.getSpec().getNodeName().equals(first.getNodeName()))) {
        for (String node : otherNodesFor(first)) {
          available.put(node, availableSinceNanos.getOrDefault(node, now));
        }
      } else {
        nextMoveNanos = now;
      }
    }
    availableSinceNanos = available;
    if (available.isEmpty()) {
      sharedNode = Optional.empty();
      return;
    }
    sharedNode = Optional.of(pods.getFirst().getSpec().getNodeName());
    boolean steady = available.values().stream().anyMatch(it -> now - it >= SETTLE.toNanos());
    if (mayMove && steady && now - nextMoveNanos >= 0) {
      moveOne(pods);
      nextMoveNanos = now + RETRY.toNanos();
    }
  }

  private List<Pod> controllers() {
    return client
        .pods()
        .inNamespace(namespace)
        .withLabel("app.kubernetes.io/name", "ashlar")
        .withLabel("app.kubernetes.io/component", "controller")
        .list()
        .getItems()
        .stream()
        .filter(it -> !it.isMarkedForDeletion())
        .filter(it -> !List.of("Failed", "Succeeded").contains(it.getStatus().getPhase()))
        .toList();
  }

  /** Several controllers of one revision are ready, and want to be apart. */
  private static boolean isSettled(List<Pod> pods) {
    long revisions =
        pods.stream()
            .map(it -> it.getMetadata().getLabels().get("pod-template-hash"))
            .distinct()
            .count();
    if (pods.size() < 2 || revisions > 1 || !pods.stream().allMatch(Readiness::isPodReady)) {
      return false;
    }
    return Optional.ofNullable(pods.getFirst().getSpec().getAffinity())
        .map(Affinity::getPodAntiAffinity)
        .filter(it -> !it.getPreferredDuringSchedulingIgnoredDuringExecution().isEmpty())
        .isPresent();
  }

  private List<String> otherNodesFor(PodSpec pod) {
    // From the API server's cache.
    return client
        .nodes()
        .list(new ListOptionsBuilder().withResourceVersion("0").build())
        .getItems()
        .stream()
        .filter(node -> NodeFit.allows(pod, node))
        .map(node -> node.getMetadata().getName())
        .filter(name -> !name.equals(pod.getNodeName()))
        .toList();
  }

  private void moveOne(List<Pod> pods) {
    Pod other =
        pods.stream()
            .filter(it -> !it.getMetadata().getName().equals(ownPod))
            .findFirst()
            .orElseThrow();
    client.resource(other).lockResourceVersion(other.getMetadata().getResourceVersion()).delete();
    log.info(
        "deleted a controller's pod, because all shared a node pod={} node={}",
        other.getMetadata().getName(),
        other.getSpec().getNodeName());
  }
}
