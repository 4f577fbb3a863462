package io.ashlar.controller.kubernetes;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Whether a pod's selectors and tolerations allow a node. The scheduler may still refuse it, for
 * example for its resources. Pure.
 */
final class NodeFit {
  private NodeFit() {}

  static boolean allows(PodSpec pod, Node node) {
    boolean ready =
        node.getStatus().getConditions().stream()
            .anyMatch(it -> it.getType().equals("Ready") && it.getStatus().equals("True"));
    if (!ready || Boolean.TRUE.equals(node.getSpec().getUnschedulable())) {
      return false;
    }
    for (Taint taint : node.getSpec().getTaints()) {
      if (pod.getTolerations().stream().noneMatch(it -> tolerates(it, taint))) {
        return false;
      }
    }
    if (!node.getMetadata().getLabels().entrySet().containsAll(pod.getNodeSelector().entrySet())) {
      return false;
    }
    return Optional.ofNullable(pod.getAffinity())
        .map(Affinity::getNodeAffinity)
        .map(NodeAffinity::getRequiredDuringSchedulingIgnoredDuringExecution)
        .map(it -> it.getNodeSelectorTerms().stream().anyMatch(term -> matches(term, node)))
        .orElse(true);
  }

  private static boolean tolerates(Toleration toleration, Taint taint) {
    if (toleration.getTolerationSeconds() != null
        || !isEmptyOr(toleration.getKey(), taint.getKey())
        || !isEmptyOr(toleration.getEffect(), taint.getEffect())) {
      return false;
    }
    return "Exists".equals(toleration.getOperator())
        || Objects.toString(toleration.getValue(), "")
            .equals(Objects.toString(taint.getValue(), ""));
  }

  private static boolean isEmptyOr(String pattern, String value) {
    return pattern == null || pattern.isEmpty() || pattern.equals(value);
  }

  private static boolean matches(NodeSelectorTerm term, Node node) {
    Map<String, String> fields = Map.of("metadata.name", node.getMetadata().getName());
    return term.getMatchFields().stream().allMatch(it -> matches(it, fields))
        && term.getMatchExpressions().stream()
            .allMatch(it -> matches(it, node.getMetadata().getLabels()));
  }

  private static boolean matches(NodeSelectorRequirement requirement, Map<String, String> labels) {
    String value = labels.get(requirement.getKey());
    return switch (requirement.getOperator()) {
      case "In" -> value != null && requirement.getValues().contains(value);
      case "NotIn" -> value == null || !requirement.getValues().contains(value);
      case "DoesNotExist" -> value == null;
      default -> value != null; // Gt and Lt are left to the scheduler
    };
  }
}
