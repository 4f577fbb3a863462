package io.ashlar.controller.kubernetes;

import io.ashlar.controller.kubernetes.admission.PluginNodes;
import io.ashlar.controller.kubernetes.admission.PodAdmission;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The webhook fails open, so a pod created during an outage can be scheduled to a node without the
 * node plugin, where it would wait forever. This deletes such a pod if its owner replaces it.
 */
final class StrandedPods implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(StrandedPods.class);

  /** Limits the churn if replacements are stranded too. */
  private static final Duration AGE_MIN = Duration.ofSeconds(30);

  /** A Job would count the deletion as a failure; a DaemonSet would choose the same node. */
  private static final Set<String> OWNERS = Set.of("ReplicaSet", "StatefulSet");

  private record Pending(
      String namespace,
      String name,
      String revision,
      String node,
      Instant created,
      List<String> claims) {}

  private final KubernetesClient client;
  private final PodAdmission.Claims claims;
  private final PluginNodes plugin;
  private final Projection<Pending> pending;

  StrandedPods(KubernetesClient client, PodAdmission.Claims claims, PluginNodes plugin) {
    this.client = client;
    this.claims = claims;
    this.plugin = plugin;
    pending =
        new Projection<>(
            client,
            client.pods().inAnyNamespace().withField("status.phase", "Pending"),
            StrandedPods::replaceable);
  }

  private static Optional<Pending> replaceable(Pod pod) {
    ObjectMeta meta = pod.getMetadata();
    boolean owned =
        meta.getOwnerReferences().stream().anyMatch(it -> OWNERS.contains(it.getKind()));
    boolean optedOut =
        Stream.of("ashlar.io/pod-placement", "ashlar.io/fenced", "storageos.com/fenced")
            .map(meta.getLabels()::get)
            .anyMatch("false"::equals);
    if (!owned || optedOut || pod.isMarkedForDeletion() || pod.getSpec().getNodeName() == null) {
      return Optional.empty();
    }
    List<String> claims = new ArrayList<>();
    for (Volume volume : pod.getSpec().getVolumes()) {
      if (volume.getPersistentVolumeClaim() != null) {
        claims.add(volume.getPersistentVolumeClaim().getClaimName());
      } else if (volume.getEphemeral() != null) {
        claims.add(meta.getName() + "-" + volume.getName());
      }
    }
    return Optional.of(
        new Pending(
            meta.getNamespace(),
            meta.getName(),
            meta.getResourceVersion(),
            pod.getSpec().getNodeName(),
            Instant.parse(meta.getCreationTimestamp()),
            claims));
  }

  void delete(Instant now) {
    Map<String, Boolean> excluded = new HashMap<>();
    pending
        .all()
        .filter(pod -> pod.created().plus(AGE_MIN).isBefore(now) && usesAshlar(pod))
        .filter(pod -> excluded.computeIfAbsent(pod.node(), this::isExcluded))
        .forEach(this::delete);
  }

  private void delete(Pending pod) {
    try {
      client
          .pods()
          .inNamespace(pod.namespace())
          .withName(pod.name())
          .lockResourceVersion(pod.revision())
          .delete();
      log.warn(
          "deleted a pending pod on a node without the node plugin pod={}/{} node={}",
          pod.namespace(),
          pod.name(),
          pod.node());
    } catch (KubernetesClientException failed) {
      log.warn(
          "cannot delete a stranded pod pod={}/{} error={}",
          pod.namespace(),
          pod.name(),
          failed.getMessage());
    }
  }

  private boolean usesAshlar(Pending pod) {
    return pod.claims().stream()
        .anyMatch(it -> claims.replicaNodes(pod.namespace(), it).isPresent());
  }

  private boolean isExcluded(String name) {
    Node node = client.nodes().withName(name).get();
    return node != null && !plugin.matches(node.getMetadata().getLabels());
  }

  @Override
  public void close() {
    pending.close();
  }
}
