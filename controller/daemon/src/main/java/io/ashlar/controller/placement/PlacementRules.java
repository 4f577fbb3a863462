package io.ashlar.controller.placement;

import static io.ashlar.model.VolumeParameter.FIXED_TOPOLOGY;
import static io.ashlar.model.VolumeParameter.NODE_SELECTOR;
import static io.ashlar.model.VolumeParameter.TOPOLOGY_AWARE;
import static io.ashlar.model.VolumeParameter.TOPOLOGY_KEY;

import io.ashlar.controller.directory.NodeStatus;
import io.ashlar.controller.state.VolumeSpec;
import io.ashlar.model.LabelSelector;
import io.ashlar.model.VolumeParameter;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Which nodes may hold the replicas of a volume, and how they are spread.
 *
 * @param topologyKey the node label that names failure domains; empty for no spreading
 * @param allowedTopologies empty for no restriction
 * @param diskClass selects the pool of each node; candidates are made for one class
 */
public record PlacementRules(
    Optional<String> topologyKey,
    LabelSelector selector,
    List<Map<String, String>> allowedTopologies,
    String diskClass) {
  public static final PlacementRules DEFAULT = of(Map.of(), List.of());

  public PlacementRules inClass(String other) {
    return new PlacementRules(topologyKey, selector, allowedTopologies, other);
  }

  public static PlacementRules of(VolumeSpec spec) {
    return of(spec.settings(), spec.allowedTopologies());
  }

  /** From validated settings. */
  public static PlacementRules of(
      Map<String, String> settings, List<Map<String, String>> allowedTopologies) {
    return new PlacementRules(
        TOPOLOGY_AWARE.isTrueIn(settings)
            ? Optional.of(TOPOLOGY_KEY.in(settings))
            : Optional.empty(),
        LabelSelector.parse(NODE_SELECTOR.in(settings)).orElseThrow(),
        FIXED_TOPOLOGY.isTrueIn(settings) ? allowedTopologies : List.of(),
        VolumeParameter.DISK_CLASS.in(settings));
  }

  /** Nodes without the label form one domain. */
  public String domain(NodeStatus node) {
    return topologyKey.flatMap(node::label).orElse("");
  }

  /** Why the node must not hold a replica; empty if it may. */
  public Optional<String> violation(NodeStatus node) {
    if (node.computeOnly()) {
      return Optional.of("is compute-only");
    }
    if (!selector.matches(node::label)) {
      return Optional.of("does not match the node-selector");
    }
    return allowedTopologies.isEmpty() || allowedTopologies.stream().anyMatch(node::isIn)
        ? Optional.empty()
        : Optional.of("is outside the allowedTopologies");
  }
}
