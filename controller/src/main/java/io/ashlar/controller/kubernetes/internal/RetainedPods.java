package io.ashlar.controller.kubernetes.internal;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.Map;
import java.util.Objects;

/**
 * Reports the pods of the {@code OnDelete} DaemonSets as up to date. An upgrade must leave device
 * holders and NFS gateways running, but Helm 4 and Flux wait until a DaemonSet has no outdated pod.
 *
 * <p>Kubernetes counts a pod as updated if either its revision hash or its template generation
 * matches. Only the generation is changed, so the hash still matches after a rollback.
 */
public final class RetainedPods {
  private static final String TEMPLATE_GENERATION = "deprecated.daemonset.template.generation";
  private static final String POD_GENERATION = "pod-template-generation";

  private final KubernetesClient client;
  private final String namespace;

  public RetainedPods(KubernetesClient client, String namespace) {
    this.client = client;
    this.namespace = namespace;
  }

  public void markUpToDate() {
    client
        .apps()
        .daemonSets()
        .inNamespace(namespace)
        .withLabel("app.kubernetes.io/name", "ashlar")
        .list()
        .getItems()
        .stream()
        .filter(set -> set.getSpec().getUpdateStrategy().getType().equals("OnDelete"))
        .filter(RetainedPods::hasOutdatedPods)
        .forEach(this::mark);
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
