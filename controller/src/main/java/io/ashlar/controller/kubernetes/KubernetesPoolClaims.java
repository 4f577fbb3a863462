package io.ashlar.controller.kubernetes;

import io.ashlar.controller.internal.disks.PoolClaims;
import io.ashlar.model.NodeId;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/** {@link PoolClaims} from claims, their PersistentVolumes, and the labels of Nodes. */
final class KubernetesPoolClaims implements PoolClaims, AutoCloseable {
  private record Binding(String volume, boolean deleting) {}

  private final KubernetesClient client;
  private final String namespace;
  private final List<String> names;
  private final Projection<Binding> claims;
  private final Projection<VolumeTopology> volumes;
  private final Projection<Map.Entry<NodeId, String>> nodes;

  /**
   * @param names the claims that have a holder; others with the label are left from a higher count
   */
  KubernetesPoolClaims(KubernetesClient client, String namespace, List<String> names) {
    this.client = client;
    this.namespace = namespace;
    this.names = names;
    claims =
        new Projection<>(
            client,
            client.persistentVolumeClaims().inNamespace(namespace).withLabel(LABEL),
            claim ->
                Optional.of(
                    new Binding(
                        Objects.requireNonNullElse(claim.getSpec().getVolumeName(), ""),
                        claim.isMarkedForDeletion())));
    volumes = new Projection<>(client, client.persistentVolumes(), this::topology);
    nodes =
        new Projection<>(
            client,
            client.nodes().withLabel(LABEL),
            node ->
                labelOf(node).map(it -> Map.entry(new NodeId(node.getMetadata().getName()), it)));
  }

  private Optional<VolumeTopology> topology(PersistentVolume volume) {
    return Optional.ofNullable(volume.getSpec().getClaimRef())
        .filter(it -> namespace.equals(it.getNamespace()) && names.contains(it.getName()))
        .map(_ -> VolumeTopology.of(volume));
  }

  private static Optional<String> labelOf(Node node) {
    return Optional.ofNullable(node.getMetadata().getLabels().get(LABEL));
  }

  @Override
  public List<Claim> all() {
    return names.stream()
        .flatMap(name -> claims.get(namespace + "/" + name).map(it -> claim(name, it)).stream())
        .toList();
  }

  private Claim claim(String name, Binding binding) {
    Optional<VolumeTopology> topology = volumes.get(binding.volume);
    return new Claim(
        namespace,
        name,
        binding.volume,
        binding.deleting,
        topology.filter(VolumeTopology::portable).isPresent(),
        (node, labels) ->
            topology.map(it -> it.suits(node, labels)).orElseGet(binding.volume::isEmpty));
  }

  @Override
  public Map<NodeId, String> assignments() {
    return nodes.all().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  @Override
  public void assign(NodeId id, Optional<String> expected, Optional<String> claim) {
    Node node = client.nodes().withName(id.value()).get();
    if (node != null && labelOf(node).equals(expected)) {
      NodePatches.label(client, node, Collections.singletonMap(LABEL, claim.orElse(null)));
    }
  }

  @Override
  public void close() {
    nodes.close();
    volumes.close();
    claims.close();
  }
}
