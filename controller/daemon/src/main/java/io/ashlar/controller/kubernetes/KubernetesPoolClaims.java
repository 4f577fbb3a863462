package io.ashlar.controller.kubernetes;

import io.ashlar.controller.platform.orchestrator.PoolClaims;
import io.ashlar.model.NodeId;
import io.fabric8.kubernetes.api.model.CSIPersistentVolumeSource;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSINodeDriver;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** {@link PoolClaims} from claims, their classes and PersistentVolumes, and the labels of Nodes. */
final class KubernetesPoolClaims implements PoolClaims, AutoCloseable {
  /** On a claim: the labels that its node must have, as {@code KEY=VALUE,...}. */
  private static final String NODE_SELECTOR = "ashlar.io/node-selector";

  private record Binding(
      String uid,
      String volume,
      String storageClass,
      boolean hasSource,
      boolean deleting,
      Map<String, String> nodeSelector) {}

  /** The nodes on which a class provisions, or a volume attaches. */
  private record Reach(VolumeTopology topology, String driver) {}

  /**
   * @param uniqueName as in a Node's volumesInUse; empty unless it is a CSI volume
   */
  private record Volume(Reach reach, boolean provisioned, String uniqueName) {}

  /**
   * @param reservations the keys of the taints that set the node apart for good
   */
  private record Host(NodeId id, String claim, Set<String> reservations, List<String> inUse) {}

  private final KubernetesClient client;
  private final String namespace;
  private final List<String> names;
  private final Optional<ClaimPlaceholders> placeholders;
  private final Projection<Binding> claims;
  private final Projection<Reach> classes;
  private final Projection<Volume> volumes;
  private final Projection<Host> nodes;
  private final Projection<List<String>> drivers;

  /**
   * @param names the claims that have a holder; others with the label are left from a higher count
   * @param guardTemplate without drain protection there are no placeholders either
   */
  KubernetesPoolClaims(
      KubernetesClient client,
      String namespace,
      List<String> names,
      Optional<String> guardTemplate) {
    this.client = client;
    this.namespace = namespace;
    this.names = names;
    placeholders = guardTemplate.map(it -> new ClaimPlaceholders(client, namespace, it));
    claims =
        new Projection<>(
            client,
            client.persistentVolumeClaims().inNamespace(namespace).withLabel(LABEL),
            claim -> Optional.of(binding(claim)));
    classes =
        new Projection<>(
            client,
            client.storage().v1().storageClasses(),
            it -> Optional.of(new Reach(VolumeTopology.of(it), it.getProvisioner())));
    volumes = new Projection<>(client, client.persistentVolumes(), this::volume);
    nodes = new Projection<>(client, client.nodes(), KubernetesPoolClaims::host);
    drivers =
        new Projection<>(client, client.storage().v1().csiNodes(), KubernetesPoolClaims::drivers);
  }

  private static Binding binding(PersistentVolumeClaim claim) {
    Map<String, String> selector = new TreeMap<>();
    String text = claim.getMetadata().getAnnotations().getOrDefault(NODE_SELECTOR, "");
    for (String entry : text.split(",", -1)) {
      String[] parts = entry.split("=", 2);
      if (parts.length == 2) {
        selector.put(parts[0], parts[1]);
      }
    }
    return new Binding(
        claim.getMetadata().getUid(),
        Objects.requireNonNullElse(claim.getSpec().getVolumeName(), ""),
        Objects.requireNonNullElse(claim.getSpec().getStorageClassName(), ""),
        claim.getSpec().getDataSource() != null || claim.getSpec().getDataSourceRef() != null,
        claim.isMarkedForDeletion(),
        selector);
  }

  private Optional<Volume> volume(PersistentVolume volume) {
    var claim = volume.getSpec().getClaimRef();
    if (claim == null
        || !namespace.equals(claim.getNamespace())
        || !names.contains(claim.getName())) {
      return Optional.empty();
    }
    CSIPersistentVolumeSource csi = volume.getSpec().getCsi();
    return Optional.of(
        new Volume(
            new Reach(VolumeTopology.of(volume), csi == null ? "" : csi.getDriver()),
            volume.getMetadata().getAnnotations().containsKey("pv.kubernetes.io/provisioned-by"),
            csi == null
                ? ""
                : "kubernetes.io/csi/" + csi.getDriver() + "^" + csi.getVolumeHandle()));
  }

  /** Empty for a node with neither a claim nor a reservation. */
  private static Optional<Host> host(Node node) {
    Set<String> reservations =
        GuardObjects.tolerable(KubernetesMachines.taints(node)).stream()
            .filter(it -> !GuardObjects.passesCordon(Set.of(it)))
            // Network and storage drivers taint a new node until they have started.
            .filter(it -> !it.endsWith("not-ready") && !it.endsWith("/uninitialized"))
            .collect(Collectors.toSet());
    String claim = labelOf(node).orElse("");
    return claim.isEmpty() && reservations.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Host(
                new NodeId(node.getMetadata().getName()),
                claim,
                reservations,
                node.getStatus().getVolumesInUse()));
  }

  private static Optional<List<String>> drivers(CSINode node) {
    return Optional.ofNullable(node.getSpec().getDrivers())
        .map(all -> all.stream().map(CSINodeDriver::getName).toList());
  }

  private static Optional<String> labelOf(Node node) {
    return Optional.ofNullable(node.getMetadata().getLabels().get(LABEL));
  }

  private Optional<Binding> bindingOf(String name) {
    return claims.get(namespace + "/" + name);
  }

  @Override
  public List<Claim> all() {
    return names.stream()
        .flatMap(name -> bindingOf(name).map(it -> claim(name, it)).stream())
        .toList();
  }

  private Claim claim(String name, Binding binding) {
    Optional<Volume> volume = volumes.get(binding.volume);
    // A provisioner names a volume after its claim's UID, so this rules out a retained or restored
    // one.
    boolean provisionedEmpty =
        volume.filter(Volume::provisioned).isPresent()
            && binding.volume.endsWith(binding.uid)
            && !binding.hasSource;
    return new Claim(
        namespace,
        name,
        binding.volume,
        binding.deleting,
        volume.filter(it -> it.reach.topology.portable()).isPresent(),
        provisionedEmpty,
        (node, labels) -> suits(binding, node, labels));
  }

  private boolean suits(Binding claim, NodeId node, Map<String, String> labels) {
    if (!labels.entrySet().containsAll(claim.nodeSelector.entrySet())) {
      return false;
    }
    Optional<Reach> reach =
        claim.volume.isEmpty()
            ? classes.get(claim.storageClass)
            : volumes.get(claim.volume).map(Volume::reach);
    if (reach.isEmpty()) {
      return claim.volume.isEmpty(); // static volumes need no StorageClass object
    }
    return reach.get().topology.suits(node, labels) && hasDriver(node, reach.get().driver);
  }

  /** A provisioner that no node lists may be no CSI driver. */
  private boolean hasDriver(NodeId node, String driver) {
    return drivers.get(node.value()).orElse(List.of()).contains(driver)
        || drivers.all().noneMatch(it -> it.contains(driver));
  }

  @Override
  public Map<NodeId, String> assignments() {
    return nodes
        .all()
        .filter(it -> !it.claim.isEmpty())
        .collect(Collectors.toMap(Host::id, Host::claim));
  }

  @Override
  public void assign(NodeId id, Optional<String> expected, Optional<String> claim) {
    Node node = client.nodes().withName(id.value()).get();
    if (node != null && labelOf(node).equals(expected)) {
      NodePatches.label(client, node, Collections.singletonMap(LABEL, claim.orElse(null)));
    }
  }

  @Override
  public boolean isReserved(NodeId node) {
    return nodes.get(node.value()).filter(it -> !it.reservations.isEmpty()).isPresent();
  }

  @Override
  public void release(NodeId id, Claim claim) {
    String name = volumes.get(claim.volume()).map(Volume::uniqueName).orElse("");
    if (nodes.get(id.value()).filter(it -> it.inUse.contains(name)).isEmpty()) {
      return;
    }
    Node node = client.nodes().withName(id.value()).get();
    if (node != null) {
      List<String> inUse = new ArrayList<>(node.getStatus().getVolumesInUse());
      if (inUse.remove(name)) {
        NodePatches.replace(client, node, "status", "volumesInUse", inUse);
      }
    }
  }

  @Override
  public void requestNodes(Set<String> waiting) {
    // The other storage nodes show which taints a new one will have.
    Set<String> tolerated = new TreeSet<>();
    nodes.all().filter(it -> !it.claim.isEmpty()).forEach(it -> tolerated.addAll(it.reservations));
    List<ClaimPlaceholders.Wanted> wanted = new ArrayList<>();
    for (String name : waiting) {
      Optional<Binding> claim = bindingOf(name);
      Optional<Volume> volume = claim.flatMap(it -> volumes.get(it.volume));
      if (volume.isPresent()) {
        wanted.add(
            new ClaimPlaceholders.Wanted(
                name, volume.get().reach.topology.terms(), claim.get().nodeSelector, tolerated));
      }
    }
    placeholders.ifPresent(it -> it.keep(wanted));
  }

  @Override
  public void close() {
    drivers.close();
    nodes.close();
    volumes.close();
    classes.close();
    claims.close();
  }
}
