package io.ashlar.controller.kubernetes;

import io.ashlar.model.NodeId;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.PodTemplate;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.TolerationBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Builds the Deployment and the disruption budget of a drain guard. Pure. */
final class GuardObjects {
  static final String GUARD_LABEL = "ashlar.io/drain-guard";

  /** On the pods that have a budget of their own; a pod under two budgets fails every drain. */
  static final String BUDGET_LABEL = "ashlar.io/drain-budget";

  static final String NODE = "ashlar.io/node";
  static final String TEMPLATE_VERSION = "ashlar.io/template-version";

  private GuardObjects() {}

  /**
   * The taints that a guard tolerates. Karpenter does not wait for a pod that tolerates its taints,
   * and a kubelet under pressure would reject one guard after the other.
   */
  static Set<String> tolerable(Set<String> taints) {
    return taints.stream()
        .filter(key -> !key.startsWith("karpenter.sh/"))
        .filter(key -> !key.equals(KubernetesMachines.QUARANTINE_TAINT))
        .filter(key ->
            !key.startsWith("node.kubernetes.io/") || key.equals(KubernetesMachines.CORDON_TAINT))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Whether a pod with these tolerations can start on a node that is being drained. */
  static boolean passesCordon(Set<String> tolerated) {
    return tolerated.contains(KubernetesMachines.CORDON_TAINT)
        || !Collections.disjoint(tolerated, KubernetesMachines.DRAIN_TAINTS);
  }

  /**
   * The pod goes through the scheduler, so that it waits for a full node. With {@code nodeName} the
   * kubelet would reject it, and the ReplicaSet would create failed pods without end.
   */
  static Deployment deployment(
      String name, NodeId node, PodTemplate template, Set<String> tolerated) {
    Map<String, String> selector = Map.of(GUARD_LABEL, name);
    return new DeploymentBuilder()
        .withNewMetadata()
        .withName(name)
        .withNamespace(template.getMetadata().getNamespace())
        .withLabels(selector)
        .addToAnnotations(NODE, node.value())
        .addToAnnotations(TEMPLATE_VERSION, template.getMetadata().getResourceVersion())
        .withOwnerReferences(owner(template))
        .endMetadata()
        .withNewSpec()
        .withReplicas(1)
        .withRevisionHistoryLimit(0)
        .withNewSelector()
        .withMatchLabels(selector)
        .endSelector()
        .withNewTemplateLike(template.getTemplate())
        .editMetadata()
        .addToLabels(selector)
        .addToLabels(BUDGET_LABEL, name)
        .endMetadata()
        .editSpec()
        .withAffinity(onlyOn(node))
        .addAllToTolerations(tolerations(tolerated))
        .endSpec()
        .endTemplate()
        .endSpec()
        .build();
  }

  static List<Toleration> tolerations(Set<String> keys) {
    return keys.stream()
        .map(key ->
            new TolerationBuilder()
                .withKey(key)
                .withOperator("Exists")
                .withEffect("NoSchedule")
                .build())
        .toList();
  }

  private static Affinity onlyOn(NodeId node) {
    return new AffinityBuilder()
        .withNewNodeAffinity()
        .withNewRequiredDuringSchedulingIgnoredDuringExecution()
        .addNewNodeSelectorTerm()
        .addNewMatchField()
        .withKey("metadata.name")
        .withOperator("In")
        .withValues(node.value())
        .endMatchField()
        .endNodeSelectorTerm()
        .endRequiredDuringSchedulingIgnoredDuringExecution()
        .endNodeAffinity()
        .build();
  }

  /** AKS refuses to upgrade a cluster with a budget of {@code maxUnavailable: 0}. */
  static PodDisruptionBudget budget(Deployment guard) {
    String name = guard.getMetadata().getName();
    return new PodDisruptionBudgetBuilder()
        .withNewMetadata()
        .withName(name)
        .withNamespace(guard.getMetadata().getNamespace())
        .addToLabels(GUARD_LABEL, name)
        .withOwnerReferences(owner(guard))
        .endMetadata()
        .withNewSpec()
        .withMinAvailable(new IntOrString(1))
        .withNewSelector()
        .addToMatchLabels(BUDGET_LABEL, name)
        .endSelector()
        .endSpec()
        .build();
  }

  static OwnerReference owner(HasMetadata owner) {
    return new OwnerReferenceBuilder()
        .withApiVersion(owner.getApiVersion())
        .withKind(owner.getKind())
        .withName(owner.getMetadata().getName())
        .withUid(owner.getMetadata().getUid())
        .build();
  }
}
