package io.ashlar.controller.kubernetes;

import io.ashlar.controller.platform.ClaimObjects;
import io.ashlar.controller.state.RefusedException;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The pods of a claim that have not ended. */
record ClaimPods(String claim, List<Pod> all) {
  ClaimPods {
    all =
        all.stream()
            .filter(it ->
                (it.getStatus() == null || !Pods.hasTerminated(it))
                    && volume(it, claim).isPresent())
            .toList();
  }

  static ClaimPods read(KubernetesClient client, String namespace, String claim) {
    return new ClaimPods(claim, client.pods().inNamespace(namespace).list().getItems());
  }

  private static Optional<Volume> volume(Pod pod, String claim) {
    return pod.getSpec().getVolumes().stream()
        .filter(it -> Pods.claimName(pod, it).equals(Optional.of(claim)))
        .findFirst();
  }

  ClaimPods where(Predicate<Pod> wanted) {
    return new ClaimPods(claim, all.stream().filter(wanted).toList());
  }

  List<String> names() {
    return all.stream().map(it -> it.getMetadata().getName()).toList();
  }

  Set<String> nodes() {
    return all.stream()
        .map(it -> it.getSpec().getNodeName())
        .filter(Objects::nonNull)
        .collect(Collectors.toSet());
  }

  /** The kubelet creates a pod's sandbox only after it has mounted the volumes. */
  static boolean hasStarted(Pod pod) {
    return pod.getStatus() != null
        && (!"Pending".equals(pod.getStatus().getPhase())
            || pod.getStatus().getConditions().stream()
                .anyMatch(it ->
                    it.getType().equals("PodReadyToStartContainers")
                        && it.getStatus().equals("True"))
            || pod.getStatus().getInitContainerStatuses().stream()
                .anyMatch(it -> it.getContainerID() != null));
  }

  ClaimObjects.Users users(PodOwners owners) {
    return new ClaimObjects.Users(
        names(),
        where(ClaimPods::hasStarted).names(),
        obstacles(owners, 1),
        all.stream().flatMap(it -> PodOwners.note(it).stream()).toList());
  }

  /**
   * @param times how often each pod, or its successor, is deleted
   */
  List<String> obstacles(PodOwners owners, int times) {
    return all.stream().flatMap(it -> obstacle(it, owners, times).stream()).toList();
  }

  ClaimPods deletable(PodOwners owners) {
    return where(it -> !it.isMarkedForDeletion() && obstacle(it, owners, 1).isEmpty());
  }

  void requireDeletable(PodOwners owners, int times) {
    List<String> obstacles = obstacles(owners, times);
    if (!obstacles.isEmpty()) {
      throw new RefusedException(
          RefusedException.Kind.WRONG_STATE, "%s", String.join("; ", obstacles));
    }
  }

  private Optional<String> obstacle(Pod pod, PodOwners owners, int times) {
    String name = pod.getMetadata().getName();
    if (volume(pod, claim).orElseThrow().getEphemeral() != null) {
      return Optional.of("the claim is ephemeral, and would be deleted with pod " + name);
    }
    long siblings =
        all.stream()
            .filter(it -> !it.isMarkedForDeletion() && PodOwners.of(it).equals(PodOwners.of(pod)))
            .count();
    return pod.isMarkedForDeletion() ? Optional.empty() : owners.obstacle(pod, times * siblings);
  }

  /** Gracefully, and by uid, since a StatefulSet reuses the name. */
  void delete(KubernetesClient client) {
    requireDeletable(PodOwners.in(client), 1);
    all.stream()
        .filter(it -> !it.isMarkedForDeletion())
        .map(Pod::getMetadata)
        .forEach(it ->
            KubernetesWorkloads.delete(
                client, it.getNamespace(), it.getName(), it.getUid(), new DeleteOptionsBuilder()));
  }
}
