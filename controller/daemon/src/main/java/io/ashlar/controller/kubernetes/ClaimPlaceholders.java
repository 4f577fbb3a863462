package io.ashlar.controller.kubernetes;

import io.ashlar.labels.EphemeralNodes;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.NodeSelectorTermBuilder;
import io.fabric8.kubernetes.api.model.PodTemplate;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Asks autoscalers for the nodes that pool claims wait for. They act only on pending pods, and
 * ignore those of DaemonSets, so each such claim gets a Deployment of an idle pod. Thread-safe.
 */
final class ClaimPlaceholders {
  private static final String LABEL = "ashlar.io/placeholder";
  private static final String COMPONENT = "app.kubernetes.io/component";
  private static final String PLACEHOLDER = "placeholder";
  private static final Duration PAUSE_MAX = Duration.ofSeconds(10);

  /**
   * @param terms the node affinity of the claim's volume
   * @param tolerated keys of taints
   */
  record Wanted(
      String claim,
      List<NodeSelectorTerm> terms,
      Map<String, String> nodeSelector,
      Set<String> tolerated) {}

  private final KubernetesClient client;
  private final String namespace;
  private final String templateName;

  /** Empty until the first success, since an earlier leader may have left any. */
  private Optional<List<Wanted>> applied = Optional.empty();

  private long calledAtNanos;

  ClaimPlaceholders(KubernetesClient client, String namespace, String templateName) {
    this.client = client;
    this.namespace = namespace;
    this.templateName = templateName;
  }

  /** Replaces all placeholders if these differ from the last ones. */
  synchronized void keep(List<Wanted> wanted) {
    // After a pause, another controller may have led.
    boolean uninterrupted = System.nanoTime() - calledAtNanos < PAUSE_MAX.toNanos();
    calledAtNanos = System.nanoTime();
    if (uninterrupted && applied.equals(Optional.of(wanted))) {
      return;
    }
    applied = Optional.empty();
    var deployments = client.apps().deployments().inNamespace(namespace);
    deployments.withLabel(LABEL).list().getItems().forEach(it -> deployments.resource(it).delete());
    if (!wanted.isEmpty()) {
      List<PodTemplate> templates =
          client
              .v1()
              .podTemplates()
              .inNamespace(namespace)
              .withField("metadata.name", templateName)
              .list()
              .getItems();
      if (templates.isEmpty()) {
        return;
      }
      wanted.forEach(it -> deployments.resource(deployment(it, templates.getFirst())).create());
    }
    applied = Optional.of(wanted);
  }

  private static Deployment deployment(Wanted wanted, PodTemplate template) {
    Map<String, String> selector = Map.of(LABEL, wanted.claim);
    return new DeploymentBuilder()
        .withNewMetadata()
        .withName("ashlar-placeholder-" + wanted.claim)
        .withLabels(selector)
        .withOwnerReferences(GuardObjects.owner(template))
        .endMetadata()
        .withNewSpec()
        .withReplicas(1)
        .withNewSelector()
        .withMatchLabels(selector)
        .endSelector()
        .withNewTemplateLike(template.getTemplate())
        .editMetadata()
        .addToLabels(selector)
        .addToLabels(COMPONENT, PLACEHOLDER)
        .endMetadata()
        .editSpec()
        .withNodeSelector(wanted.nodeSelector)
        .withAffinity(affinity(wanted.terms))
        .addAllToTolerations(GuardObjects.tolerations(wanted.tolerated))
        .endSpec()
        .endTemplate()
        .endSpec()
        .build();
  }

  /**
   * Nodes with a claim are known by their drain guards. Cluster Autoscaler models a new node on an
   * existing one, with its labels and DaemonSet pods, so neither of those could tell them apart.
   */
  private static Affinity affinity(List<NodeSelectorTerm> ofVolume) {
    NodeSelectorRequirement holdsData =
        new NodeSelectorRequirement(EphemeralNodes.COMPUTE_ONLY, "NotIn", List.of("true"));
    List<NodeSelectorTerm> terms =
        (ofVolume.isEmpty() ? List.of(new NodeSelectorTerm()) : ofVolume)
            .stream()
                .map(it -> new NodeSelectorTermBuilder(it).addToMatchExpressions(holdsData).build())
                .toList();
    return new AffinityBuilder()
        .withNewNodeAffinity()
        .withNewRequiredDuringSchedulingIgnoredDuringExecution()
        .withNodeSelectorTerms(terms)
        .endRequiredDuringSchedulingIgnoredDuringExecution()
        .endNodeAffinity()
        .withNewPodAntiAffinity()
        .addNewRequiredDuringSchedulingIgnoredDuringExecution()
        .withTopologyKey("kubernetes.io/hostname")
        .withNewLabelSelector()
        .addNewMatchExpression()
        .withKey(COMPONENT)
        .withOperator("In")
        .withValues("drain-guard", PLACEHOLDER)
        .endMatchExpression()
        .endLabelSelector()
        .endRequiredDuringSchedulingIgnoredDuringExecution()
        .endPodAntiAffinity()
        .build();
  }
}
