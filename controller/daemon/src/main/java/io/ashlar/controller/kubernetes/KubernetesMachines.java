package io.ashlar.controller.kubernetes;

import io.ashlar.controller.platform.orchestrator.Machine;
import io.ashlar.controller.platform.orchestrator.Machines;
import io.ashlar.controller.platform.orchestrator.PoolClaims;
import io.ashlar.model.NodeId;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSystemInfo;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@link Machines} from Node, CSINode and Lease objects. */
final class KubernetesMachines implements Machines, AutoCloseable {
  static final String QUARANTINE_TAINT = "ashlar.io/unreachable";
  static final String CORDON_TAINT = "node.kubernetes.io/unschedulable";

  /** Autoscalers announce a drain with a taint instead of a cordon. */
  static final Set<String> DRAIN_TAINTS =
      Set.of("ToBeDeletedByClusterAutoscaler", "karpenter.sh/disrupted", "karpenter.sh/disruption");

  private final KubernetesClient client;
  private final boolean drainProtection;
  private final Projection<Known> nodes;
  private final Projection<String> drivers;
  private final Optional<KubernetesPoolClaims> poolClaims;

  /**
   * @param taints the keys of those that keep new pods off the node
   */
  private record Known(Machine machine, Set<String> taints, Optional<String> stoppingBootId) {}

  KubernetesMachines(
      KubernetesClient client, boolean drainProtection, Optional<KubernetesPoolClaims> poolClaims) {
    this.client = client;
    this.poolClaims = poolClaims;
    this.drainProtection = drainProtection;
    this.nodes =
        new Projection<>(
            client,
            client.nodes(),
            node ->
                Optional.of(
                    new Known(machine(node, drainProtection), taints(node), stoppingBootId(node))));
    this.drivers =
        new Projection<>(
            client,
            client.storage().v1().csiNodes(),
            node ->
                Stream.ofNullable(node.getSpec().getDrivers())
                    .flatMap(List::stream)
                    .map(it -> it.getName())
                    .filter(Bindings.DRIVER::equals)
                    .findFirst());
  }

  /** The taint of a cordon follows the field with a delay. */
  static Set<String> taints(Node node) {
    return Stream.concat(
            node.getSpec().getTaints().stream()
                .filter(taint -> taint.getEffect().equals("NoSchedule"))
                .map(Taint::getKey),
            Stream.of(CORDON_TAINT)
                .filter(_ -> Boolean.TRUE.equals(node.getSpec().getUnschedulable())))
        .collect(Collectors.toUnmodifiableSet());
  }

  /** The kubelet's shutdown manager adds this text to the Ready condition before it stops pods. */
  static Optional<String> stoppingBootId(Node node) {
    boolean stopping =
        node.getStatus().getConditions().stream()
            .filter(it -> it.getType().equals("Ready") && it.getStatus().equals("False"))
            .anyMatch(it -> String.valueOf(it.getMessage()).contains("node is shutting down"));
    return stopping
        ? Optional.ofNullable(node.getStatus().getNodeInfo()).map(NodeSystemInfo::getBootID)
        : Optional.empty();
  }

  @Override
  public Optional<String> stoppingBootId(NodeId node) {
    return nodes.get(node.value()).flatMap(Known::stoppingBootId);
  }

  /** The keys of the taints that keep new pods off a node, from the cache. */
  Set<String> taints(NodeId node) {
    return nodes.get(node.value()).map(Known::taints).orElse(Set.of());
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
        node.getMetadata().getLabels(),
        node.getMetadata().getAnnotations().getOrDefault(Machine.DISKS, ""));
  }

  @Override
  public Optional<Machine> cached(NodeId node) {
    return nodes.get(node.value()).map(Known::machine);
  }

  @Override
  public List<NodeId> ready() {
    return nodes.keys().stream()
        .map(NodeId::new)
        .filter(it -> cached(it).filter(Machine::ready).isPresent())
        .toList();
  }

  @Override
  public boolean hasDriver(NodeId node) {
    return drivers.get(node.value()).isPresent();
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
        .map(spec ->
            new NodeLease(
                String.valueOf(spec.getRenewTime()),
                Duration.ofSeconds(Objects.requireNonNullElse(spec.getLeaseDurationSeconds(), 0))));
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
  public Optional<PoolClaims> poolClaims() {
    return poolClaims.map(PoolClaims.class::cast);
  }

  @Override
  public void close() {
    poolClaims.ifPresent(KubernetesPoolClaims::close);
    drivers.close();
    nodes.close();
  }
}
