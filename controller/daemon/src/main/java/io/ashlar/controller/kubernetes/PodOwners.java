package io.ashlar.controller.kubernetes;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Whether deleting a pod stops the volume's user, and whether its owner brings it back.
 *
 * @param jobs finds a Job by namespace and name
 */
record PodOwners(BiFunction<String, String, Optional<Job>> jobs) {
  private static final Set<String> KNOWN =
      Set.of("ReplicaSet", "ReplicationController", "StatefulSet", "DaemonSet", "Job");

  static PodOwners in(KubernetesClient client) {
    return new PodOwners((namespace, name) ->
        Optional.ofNullable(
            client.batch().v1().jobs().inNamespace(namespace).withName(name).get()));
  }

  static Optional<OwnerReference> of(Pod pod) {
    return pod.getMetadata().getOwnerReferences().stream()
        .filter(it -> Boolean.TRUE.equals(it.getController()))
        .findFirst();
  }

  /**
   * Why the pod must not be deleted, and what to stop instead.
   *
   * @param deletions how many pods its owner would lose
   */
  Optional<String> obstacle(Pod pod, long deletions) {
    String name = pod.getMetadata().getName();
    if (of(pod).isEmpty()) {
      return Optional.of(
          "pod %s has no controller that would create it again: delete it first".formatted(name));
    }
    OwnerReference owner = of(pod).orElseThrow();
    return switch (owner.getKind()) {
      case "Pod" ->
          Optional.of(
              "pod %s belongs to pod %s, which may go on using the volume: stop that pod or its virtual machine first"
                  .formatted(name, owner.getName()));
      case "VirtualMachineInstance" ->
          Optional.of(
              "virtual machine %s uses the volume: stop it first".formatted(owner.getName()));

      case "TaskRun", "Workflow", "SparkApplication" ->
          Optional.of(
              "%s %s would fail without pod %s: let it finish, or stop it first"
                  .formatted(owner.getKind(), owner.getName(), name));
      case "Job" ->
          jobs.apply(pod.getMetadata().getNamespace(), owner.getName())
                  .filter(it -> survives(it, deletions))
                  .isPresent()
              ? Optional.empty()
              : Optional.of(
                  "Job %s may not retry pod %s: let it finish, or suspend it first"
                      .formatted(owner.getName(), name));
      default -> Optional.empty();
    };
  }

  /**
   * A deleted pod counts as a failure. A failure policy or a limit for each index may make it
   * final.
   */
  private static boolean survives(Job job, long deletions) {
    int failed =
        job.getStatus() == null ? 0 : Objects.requireNonNullElse(job.getStatus().getFailed(), 0);
    return job.getSpec().getBackoffLimitPerIndex() == null
        && Stream.ofNullable(job.getSpec().getPodFailurePolicy())
            .flatMap(it -> it.getRules().stream())
            .noneMatch(it -> it.getAction().startsWith("Fail"))
        && failed + deletions <= job.getSpec().getBackoffLimit();
  }

  static Optional<String> note(Pod pod) {
    return of(pod)
        .filter(it -> !KNOWN.contains(it.getKind()))
        .map(it ->
            "Pod %s returns only if %s %s creates it again."
                .formatted(pod.getMetadata().getName(), it.getKind(), it.getName()));
  }
}
