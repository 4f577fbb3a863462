package io.ashlar.controller.kubernetes.admission;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.controller.kubernetes.admission.PluginNodes.Requirement;
import java.util.List;
import java.util.Optional;

/** Computes the affinity of a pod with Ashlar volumes. Works on JSON to preserve unknown fields. */
final class PodAffinities {
  static final String PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution";
  static final String REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";

  /** The kubelet sets it from the node plugin's topology. */
  private static final String NODE_LABEL = "topology.ashlar.io/node";

  private static final int REPLICA_WEIGHT = 50;
  private static final int BASELINE_WEIGHT = 100;

  private PodAffinities() {}

  /**
   * @param replicas for each Ashlar volume of the pod, the nodes to prefer
   * @return the new {@code spec.affinity}; empty if it does not change
   */
  static Optional<ObjectNode> of(JsonNode spec, List<List<String>> replicas, PluginNodes plugin) {
    if (replicas.isEmpty() || !spec.path("nodeName").asText().isEmpty()) {
      return Optional.empty();
    }
    ObjectNode before =
        spec.path("affinity") instanceof ObjectNode own
            ? own
            : JsonNodeFactory.instance.objectNode();
    ObjectNode affinity = before.deepCopy();
    if (!plugin.selector().isEmpty()) {
      require(affinity, plugin);
    }
    if (!hasNodePreference(spec)) {
      prefer(affinity, replicas);
    }
    return affinity.equals(before) ? Optional.empty() : Optional.of(affinity);
  }

  private static boolean hasNodePreference(JsonNode spec) {
    return !spec.at("/affinity/nodeAffinity/" + PREFERRED).isEmpty()
        || spec.path("topologySpreadConstraints")
            .findValuesAsText("whenUnsatisfiable")
            .contains("ScheduleAnyway");
  }

  /** Terms are alternatives, so each is narrowed. An empty term matches no node, and stays so. */
  private static void require(ObjectNode affinity, PluginNodes plugin) {
    ArrayNode terms = affinity.withArray("/nodeAffinity/" + REQUIRED + "/nodeSelectorTerms");
    if (terms.isEmpty()) {
      narrow(terms.addObject(), plugin.requirements());
      return;
    }
    for (JsonNode term : terms) {
      if (!term.path("matchExpressions").isEmpty() || !term.path("matchFields").isEmpty()) {
        narrow(term, plugin.requirements());
      }
    }
  }

  private static void prefer(ObjectNode affinity, List<List<String>> replicas) {
    List<List<String>> usable =
        replicas.stream()
            .map(nodes -> nodes.stream().filter(it -> it.matches(PluginNodes.LABEL_VALUE)).toList())
            .filter(nodes -> !nodes.isEmpty())
            .toList();
    for (List<String> nodes : usable) {
      addPreference(
          affinity,
          Math.max(1, REPLICA_WEIGHT / usable.size()),
          new Requirement(NODE_LABEL, nodes));
    }
    boolean hasPodPreference =
        !affinity.at("/podAffinity/" + PREFERRED).isEmpty()
            || !affinity.at("/podAntiAffinity/" + PREFERRED).isEmpty();
    if (hasPodPreference && !usable.isEmpty()) {
      // The scheduler scales the best node to 100 whatever the weights, which would tie with the
      // pod's own preference. A term that every node matches cuts a replica's lead to a third.
      addPreference(affinity, BASELINE_WEIGHT, new Requirement("kubernetes.io/os", List.of()));
    }
  }

  private static void addPreference(ObjectNode affinity, int weight, Requirement requirement) {
    ObjectNode term = affinity.withArray("/nodeAffinity/" + PREFERRED).addObject();
    narrow(term.put("weight", weight).putObject("preference"), List.of(requirement));
  }

  private static void narrow(JsonNode term, List<Requirement> requirements) {
    for (Requirement requirement : requirements) {
      ObjectNode expression = term.withArrayProperty("matchExpressions").addObject();
      expression
          .put("key", requirement.key())
          .put("operator", requirement.values().isEmpty() ? "Exists" : "In");
      requirement.values().forEach(value -> expression.withArrayProperty("values").add(value));
    }
  }
}
