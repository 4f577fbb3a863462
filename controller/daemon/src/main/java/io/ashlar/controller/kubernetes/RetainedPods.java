package io.ashlar.controller.kubernetes;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Reports the pods of the {@code OnDelete} DaemonSets as up to date. An upgrade must leave device
 * holders and NFS gateways running, but Helm 4 and Flux wait until a DaemonSet has no outdated pod.
 *
 * <p>Kubernetes counts a pod as updated if either its revision hash or its template generation
 * matches. Only the generation is changed, so the hash still matches after a rollback.
 *
 * <p>Pods of an older release also get the template's annotation against eviction by Cluster
 * Autoscaler. One thread at a time.
 */
public final class RetainedPods {
  private static final String TEMPLATE_GENERATION = "deprecated.daemonset.template.generation";
  private static final String POD_GENERATION = "pod-template-generation";
  private static final String EVICTION = "cluster-autoscaler.kubernetes.io/enable-ds-eviction";

  private final KubernetesClient client;
  private final String namespace;

  /** The UIDs of the DaemonSets whose pods all have the annotation. */
  private final Set<String> annotated = new HashSet<>();

  public RetainedPods(KubernetesClient client, String namespace) {
    this.client = client;
    this.namespace = namespace;
  }

  public void markUpToDate() {
    List<DaemonSet> sets =
        client
            .apps()
            .daemonSets()
            .inNamespace(namespace)
            .withLabel("app.kubernetes.io/name", "ashlar")
            .list()
            .getItems()
            .stream()
            .filter(set -> set.getSpec().getUpdateStrategy().getType().equals("OnDelete"))
            .toList();
    sets.stream().filter(RetainedPods::hasOutdatedPods).forEach(this::mark);
    // Last, so that a refusal cannot hold an upgrade up.
    sets.forEach(this::annotate);
  }

  private void annotate(DaemonSet set) {
    String uid = set.getMetadata().getUid();
    if (!"false".equals(set.getSpec().getTemplate().getMetadata().getAnnotations().get(EVICTION))) {
      annotated.remove(uid);
      return;
    }
    if (annotated.contains(uid)) {
      return;
    }
    String patch =
        client
            .getKubernetesSerialization()
            .asJson(Map.of("metadata", Map.of("annotations", Map.of(EVICTION, "false"))));
    for (Pod pod :
        client
            .pods()
            .inNamespace(namespace)
            .withLabelSelector(set.getSpec().getSelector())
            .list()
            .getItems()) {
      if (!pod.getMetadata().getAnnotations().containsKey(EVICTION)) {
        client.resource(pod).patch(PatchContext.of(PatchType.JSON_MERGE), patch);
      }
    }
    annotated.add(uid);
  }

  private static boolean hasOutdatedPods(DaemonSet set) {
    return Objects.requireNonNullElse(set.getStatus().getUpdatedNumberScheduled(), 0)
        < set.getStatus().getCurrentNumberScheduled();
  }

  private void mark(DaemonSet set) {
    String generation = set.getMetadata().getAnnotations().get(TEMPLATE_GENERATION);
    if (generation == null) {
      return;
    }
    String patch =
        client
            .getKubernetesSerialization()
            .asJson(Map.of("metadata", Map.of("labels", Map.of(POD_GENERATION, generation))));
    for (Pod pod :
        client
            .pods()
            .inNamespace(namespace)
            .withLabelSelector(set.getSpec().getSelector())
            .withoutLabel(POD_GENERATION, generation)
            .list()
            .getItems()) {
      client.resource(pod).patch(PatchContext.of(PatchType.JSON_MERGE), patch);
    }
  }
}
