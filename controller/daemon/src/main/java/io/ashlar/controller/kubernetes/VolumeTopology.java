package io.ashlar.controller.kubernetes;

import io.ashlar.model.NodeId;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.TopologySelectorTerm;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The nodes that can attach a PersistentVolume. Pure.
 *
 * @param terms of its node affinity; none allows every node
 * @param portable whether only zones, regions and GKE's disk types confine it. Any other key may
 *     name one machine
 */
record VolumeTopology(List<NodeSelectorTerm> terms, boolean portable) {
  static VolumeTopology of(PersistentVolume volume) {
    List<NodeSelectorTerm> terms =
        Optional.ofNullable(volume.getSpec().getNodeAffinity())
            .map(it -> it.getRequired())
            .map(it -> it.getNodeSelectorTerms())
            .orElse(List.of());
    return new VolumeTopology(
        terms,
        volume.getSpec().getHostPath() == null && terms.stream().allMatch(VolumeTopology::isZonal));
  }

  /** Where the class can provision. */
  static VolumeTopology of(StorageClass storageClass) {
    List<NodeSelectorTerm> terms = new ArrayList<>();
    for (TopologySelectorTerm allowed : storageClass.getAllowedTopologies()) {
      terms.add(
          new NodeSelectorTerm(
              allowed.getMatchLabelExpressions().stream()
                  .map(it -> new NodeSelectorRequirement(it.getKey(), "In", it.getValues()))
                  .toList(),
              List.of()));
    }
    return new VolumeTopology(terms, false);
  }

  private static boolean isZonal(NodeSelectorTerm term) {
    return term.getMatchFields().isEmpty()
        && term.getMatchExpressions().stream()
            .map(NodeSelectorRequirement::getKey)
            .allMatch(it ->
                it.endsWith("/zone")
                    || it.endsWith("/region")
                    || it.startsWith("disk-type.gke.io/"));
  }

  boolean suits(NodeId node, Map<String, String> labels) {
    return terms.isEmpty()
        || terms.stream()
            .anyMatch(term ->
                matchAll(term.getMatchExpressions(), labels)
                    && matchAll(term.getMatchFields(), Map.of("metadata.name", node.value())));
  }

  private static boolean matchAll(List<NodeSelectorRequirement> all, Map<String, String> values) {
    return all.stream().allMatch(it -> matches(it, Optional.ofNullable(values.get(it.getKey()))));
  }

  private static boolean matches(NodeSelectorRequirement requirement, Optional<String> value) {
    return switch (requirement.getOperator()) {
      case "In" -> value.filter(requirement.getValues()::contains).isPresent();
      case "NotIn" -> value.filter(requirement.getValues()::contains).isEmpty();
      case "Exists" -> value.isPresent();
      case "DoesNotExist" -> value.isEmpty();
      default -> false;
    };
  }
}
