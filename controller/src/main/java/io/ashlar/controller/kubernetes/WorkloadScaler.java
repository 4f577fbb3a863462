package io.ashlar.controller.kubernetes;

import io.ashlar.controller.internal.ports.ClaimObjects;
import io.ashlar.controller.state.internal.ScaledWorkload;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetOrdinals;
import io.fabric8.kubernetes.api.model.autoscaling.v1.Scale;
import io.fabric8.kubernetes.api.model.autoscaling.v1.ScaleSpec;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.ScalableResource;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;

/**
 * Finds the workloads behind a claim's pods, and scales them. It writes only the scale subresource,
 * so the controller needs no right to change what a pod runs.
 */
record WorkloadScaler(KubernetesClient client) {
  ClaimObjects.Users usersOf(String namespace, String claim) {
    return usersOf(
        claim,
        client.pods().inNamespace(namespace).list().getItems(),
        owner ->
            scalable(namespace, owner.getKind(), owner.getName())
                .filter(_ -> owner.getApiVersion().startsWith("apps/"))
                .map(it -> it.get()));
  }

  /**
   * @param owners reads a Deployment, StatefulSet or ReplicaSet; empty for other kinds
   */
  static ClaimObjects.Users usersOf(
      String claim, List<Pod> all, Function<OwnerReference, Optional<HasMetadata>> owners) {
    List<Pod> pods =
        all.stream().filter(pod -> mounts(pod.getSpec(), claim) && !hasEnded(pod)).toList();
    Map<String, ScaledWorkload> workloads = new TreeMap<>();
    Set<String> obstacles = new TreeSet<>();
    for (Pod pod : pods) {
      Optional<HasMetadata> owner = topOwner(pod, owners);
      if (owner.isEmpty()) {
        if (!pod.isMarkedForDeletion()) {
          obstacles.add(
              "pod %s cannot be stopped by scaling, because it is a bare pod or belongs to a Job, a DaemonSet or an operator: stop it first"
                  .formatted(pod.getMetadata().getName()));
        }
        continue;
      }
      ScaledWorkload workload = workload(owner.get(), pod, claim);
      if (workload.replicas() > workload.stoppedReplicas()) {
        workloads.put(workload.reference(), workload);
        if (deletesClaims(owner.get())) {
          obstacles.add(
              "%s deletes its claims when it is scaled down: set its persistentVolumeClaimRetentionPolicy.whenScaled to Retain first"
                  .formatted(workload.reference()));
        }
      }
    }
    return new ClaimObjects.Users(
        pods.stream().map(it -> it.getMetadata().getName()).toList(),
        List.copyOf(workloads.values()),
        List.copyOf(obstacles));
  }

  /** Empty unless it is scalable. An operator would scale its workload up again. */
  private static Optional<HasMetadata> topOwner(
      Pod pod, Function<OwnerReference, Optional<HasMetadata>> owners) {
    return controller(pod)
        .flatMap(owners)
        .flatMap(
            it ->
                it instanceof ReplicaSet && controller(it).isPresent()
                    ? controller(it).flatMap(owners)
                    : Optional.of(it))
        .filter(it -> controller(it).isEmpty());
  }

  private static Optional<OwnerReference> controller(HasMetadata object) {
    return object.getMetadata().getOwnerReferences().stream()
        .filter(it -> Boolean.TRUE.equals(it.getController()))
        .findFirst();
  }

  private static ScaledWorkload workload(HasMetadata owner, Pod pod, String claim) {
    int replicas =
        switch (owner) {
          case StatefulSet set -> set.getSpec().getReplicas();
          case Deployment deployment -> deployment.getSpec().getReplicas();
          default -> ((ReplicaSet) owner).getSpec().getReplicas();
        };
    return new ScaledWorkload(
        owner.getMetadata().getNamespace(),
        owner.getKind().toLowerCase(Locale.ROOT) + "/" + owner.getMetadata().getName(),
        replicas,
        owner instanceof StatefulSet set && !mounts(set.getSpec().getTemplate().getSpec(), claim)
            ? index(set, pod)
            : 0);
  }

  /** A StatefulSet stops its highest ordinals first, so the pods below this one keep running. */
  private static int index(StatefulSet set, Pod pod) {
    String name = pod.getMetadata().getName();
    int start =
        Optional.ofNullable(set.getSpec().getOrdinals())
            .map(StatefulSetOrdinals::getStart)
            .orElse(0);
    return Math.max(0, Integer.parseInt(name.substring(name.lastIndexOf('-') + 1)) - start);
  }

  private static boolean deletesClaims(HasMetadata owner) {
    return owner instanceof StatefulSet set
        && !set.getSpec().getVolumeClaimTemplates().isEmpty()
        && set.getSpec().getPersistentVolumeClaimRetentionPolicy() != null
        && "Delete".equals(set.getSpec().getPersistentVolumeClaimRetentionPolicy().getWhenScaled());
  }

  private static boolean mounts(PodSpec pod, String claim) {
    return pod.getVolumes().stream()
        .anyMatch(
            it ->
                it.getPersistentVolumeClaim() != null
                    && claim.equals(it.getPersistentVolumeClaim().getClaimName()));
  }

  private static boolean hasEnded(Pod pod) {
    String phase = pod.getStatus() == null ? "" : pod.getStatus().getPhase();
    return "Succeeded".equals(phase) || "Failed".equals(phase);
  }

  /** A compare-and-set on the replica count. Does nothing if the workload is gone. */
  void scale(ScaledWorkload workload, IntUnaryOperator change) {
    String[] kindAndName = workload.reference().split("/", 2);
    ScalableResource<? extends HasMetadata> resource =
        scalable(workload.namespace(), kindAndName[0], kindAndName[1]).orElseThrow();
    if (resource.get() == null) {
      return;
    }
    Scale scale = resource.scale();
    // The API server omits a count of zero.
    int now = Optional.ofNullable(scale.getSpec()).map(ScaleSpec::getReplicas).orElse(0);
    int next = change.applyAsInt(now);
    if (next != now) {
      scale.setSpec(new ScaleSpec(next));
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
