package io.ashlar.controller.kubernetes;

import io.ashlar.controller.orchestrator.Machine;
import io.ashlar.controller.orchestrator.Machines;
import io.ashlar.model.NodeId;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.TaintBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** {@link Machines} from Node and Lease objects. */
final class KubernetesMachines implements Machines, AutoCloseable {
  static final String QUARANTINE_TAINT = "ashlar.io/unreachable";

  /** Autoscalers announce a drain with a taint instead of a cordon. */
  private static final Set<String> DRAIN_TAINTS =
      Set.of("ToBeDeletedByClusterAutoscaler", "karpenter.sh/disrupted", "karpenter.sh/disruption");

  private final KubernetesClient client;
  private final boolean drainProtection;
  private final Projection<Machine> nodes;

  KubernetesMachines(KubernetesClient client, boolean drainProtection) {
    this.client = client;
    this.drainProtection = drainProtection;
    this.nodes =
        new Projection<>(
            client, client.nodes(), node -> Optional.of(machine(node, drainProtection)));
  }

  static Machine machine(Node node, boolean drainProtection) {
    List<String> taints = node.getSpec().getTaints().stream().map(Taint::getKey).toList();
    return new Machine(
        node.getStatus().getConditions().stream()
            .anyMatch(it -> it.getType().equals("Ready") && it.getStatus().equals("True")),
        Boolean.TRUE.equals(node.getSpec().getUnschedulable())
            || taints.stream().anyMatch(DRAIN_TAINTS::contains),
        drainProtection
            && !Pods.isTrue(
                node.getMetadata().getAnnotations().getOrDefault(Machine.ALLOW_DRAIN, "")),
        taints.contains(QUARANTINE_TAINT),
        node.getMetadata().getLabels());
  }

  @Override
  public Optional<Machine> cached(NodeId node) {
    return nodes.get(node.value());
  }

  @Override
  public Optional<Machine> read(NodeId node) {
    return Optional.ofNullable(client.nodes().withName(node.value()).get())
        .map(it -> machine(it, drainProtection));
  }

  @Override
  public Optional<NodeLease> lease(NodeId node) {
    return Optional.ofNullable(
            client.leases().inNamespace("kube-node-lease").withName(node.value()).get())
        .map(Lease::getSpec)
        .map(
            spec ->
                new NodeLease(
                    String.valueOf(spec.getRenewTime()),
                    Duration.ofSeconds(
                        Objects.requireNonNullElse(spec.getLeaseDurationSeconds(), 0))));
  }

  @Override
  public void quarantine(NodeId id, boolean quarantined) {
    Node node = client.nodes().withName(id.value()).get();
    if (node == null) {
      return;
    }
    List<Taint> taints = new ArrayList<>(node.getSpec().getTaints());
    if (taints.removeIf(taint -> taint.getKey().equals(QUARANTINE_TAINT)) != quarantined) {
      if (quarantined) {
        taints.add(new TaintBuilder().withKey(QUARANTINE_TAINT).withEffect("NoSchedule").build());
      }
      NodePatches.replace(client, node, "spec", "taints", taints);
    }
  }

  @Override
  public void close() {
    nodes.close();
  }
}
