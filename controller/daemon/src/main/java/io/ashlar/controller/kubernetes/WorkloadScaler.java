package io.ashlar.controller.kubernetes;

import io.ashlar.controller.state.ScaledWorkload;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.autoscaling.v1.Scale;
import io.fabric8.kubernetes.api.model.autoscaling.v1.ScaleSpec;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.ScalableResource;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Scales workloads through the scale subresource, which cannot change what a pod runs. */
record WorkloadScaler(KubernetesClient client) {
  /** Those that create a pod while its predecessor still shuts down, and want any. */
  List<ScaledWorkload> deploymentsOf(ClaimPods pods) {
    return pods.all().stream()
        .flatMap(pod -> owner(pod, "ReplicaSet").stream())
        .map(set -> owner(set, "Deployment").orElse(set))
        .map(it ->
            new ScaledWorkload(
                it.getMetadata().getNamespace(),
                it.getKind().toLowerCase(Locale.ROOT) + "/" + it.getMetadata().getName(),
                it instanceof Deployment deployment
                    ? deployment.getSpec().getReplicas()
                    : ((ReplicaSet) it).getSpec().getReplicas(),
                0))
        .filter(it -> it.replicas() > 0)
        .distinct()
        .toList();
  }

  private Optional<HasMetadata> owner(HasMetadata object, String kind) {
    return object.getMetadata().getOwnerReferences().stream()
        .filter(it -> it.getKind().equals(kind))
        .findFirst()
        .flatMap(it -> scalable(object.getMetadata().getNamespace(), kind, it.getName()))
        .map(it -> it.get());
  }

  /** A compare-and-set on the replica count. Does nothing if the workload is gone. */
  void scale(ScaledWorkload workload, int from, int to) {
    String[] kindAndName = workload.reference().split("/", 2);
    ScalableResource<? extends HasMetadata> resource =
        scalable(workload.namespace(), kindAndName[0], kindAndName[1]).orElseThrow();
    if (resource.get() == null) {
      return;
    }
    Scale scale = resource.scale();
    // The API server omits a count of zero.
    int now = Optional.ofNullable(scale.getSpec()).map(ScaleSpec::getReplicas).orElse(0);
    if (now == from) {
      scale.setSpec(new ScaleSpec(to));
      resource.scale(scale);
    }
  }

  private Optional<ScalableResource<? extends HasMetadata>> scalable(
      String namespace, String kind, String name) {
    return switch (kind.toLowerCase(Locale.ROOT)) {
      case "statefulset" ->
          Optional.of(client.apps().statefulSets().inNamespace(namespace).withName(name));
      case "deployment" ->
          Optional.of(client.apps().deployments().inNamespace(namespace).withName(name));
      case "replicaset" ->
          Optional.of(client.apps().replicaSets().inNamespace(namespace).withName(name));
      default -> Optional.empty();
    };
  }
}
