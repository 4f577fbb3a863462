package io.ashlar.controller.kubernetes;

import io.ashlar.controller.platform.orchestrator.PendingPod;
import io.ashlar.controller.platform.orchestrator.Workload;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Reads the failover policy off a pod. Pure. */
final class Pods {
  private static final List<String> FENCED_LABELS =
      List.of("ashlar.io/fenced", "storageos.com/fenced");

  /** Owners whose pods are tied to one node. */
  private static final Set<String> NODE_BOUND_OWNERS = Set.of("DaemonSet", "Node");

  private Pods() {}

  /**
   * Empty if the pod has terminated or uses no Ashlar volume.
   *
   * @param volumeOfClaim by the claim's name; empty for other drivers
   */
  static Optional<Workload> workload(Pod pod, Function<String, Optional<VolumeId>> volumeOfClaim) {
    if (hasTerminated(pod)) {
      return Optional.empty();
    }
    Set<VolumeId> ours = new HashSet<>();
    boolean foreign = false;
    for (Volume volume : pod.getSpec().getVolumes()) {
      Optional<VolumeId> id = claimName(pod, volume).flatMap(volumeOfClaim);
      id.ifPresent(ours::add);
      foreign |= id.isEmpty() && !isNodeLocal(volume);
    }
    ObjectMeta meta = pod.getMetadata();
    boolean replaceable =
        meta.getOwnerReferences().stream()
            .anyMatch(owner ->
                Boolean.TRUE.equals(owner.getController())
                    && !NODE_BOUND_OWNERS.contains(owner.getKind()));
    return ours.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Workload(
                meta.getNamespace(),
                meta.getName(),
                meta.getUid(),
                ours,
                replaceable,
                foreign,
                fencing(meta),
                meta.getDeletionTimestamp() != null));
  }

  /** Of a pod in the phase Pending. Empty if it has no claim, or is being deleted. */
  static Optional<PendingPod> pending(Pod pod) {
    List<String> claims =
        pod.getSpec().getVolumes().stream().flatMap(it -> claimName(pod, it).stream()).toList();
    if (claims.isEmpty() || pod.isMarkedForDeletion()) {
      return Optional.empty();
    }
    String since =
        pod.getStatus().getConditions().stream()
            .filter(it -> it.getType().equals("PodScheduled") && it.getStatus().equals("True"))
            .flatMap(it -> Stream.ofNullable(it.getLastTransitionTime()))
            .findFirst()
            .orElse(pod.getMetadata().getCreationTimestamp());
    return Optional.of(
        new PendingPod(
            pod.getMetadata().getNamespace(),
            pod.getMetadata().getName(),
            Optional.ofNullable(pod.getSpec().getNodeName()).map(NodeId::new),
            claims,
            Instant.parse(since).toEpochMilli()));
  }

  static boolean isUnschedulable(Pod pod) {
    return pod.getSpec().getNodeName() == null
        && pod.getStatus().getConditions().stream()
            .anyMatch(it -> "Unschedulable".equals(it.getReason()));
  }

  static boolean hasTerminated(Pod pod) {
    String phase = pod.getStatus().getPhase();
    return "Succeeded".equals(phase) || "Failed".equals(phase);
  }

  static Optional<String> claimName(Pod pod, Volume volume) {
    return volume.getEphemeral() != null
        ? Optional.of(pod.getMetadata().getName() + "-" + volume.getName())
        : Optional.ofNullable(volume.getPersistentVolumeClaim()).map(it -> it.getClaimName());
  }

  /** Sources through which a pod on a partitioned node cannot harm its replacement. */
  private static boolean isNodeLocal(Volume volume) {
    return Stream.of(
                volume.getEmptyDir(),
                volume.getConfigMap(),
                volume.getSecret(),
                volume.getProjected(),
                volume.getDownwardAPI(),
                volume.getHostPath(),
                volume.getImage())
            .anyMatch(Objects::nonNull)
        || (volume.getCsi() != null && Boolean.TRUE.equals(volume.getCsi().getReadOnly()));
  }

  /** An unknown value opts out: deleting a pod by mistake is worse than leaving it. */
  private static Workload.Fencing fencing(ObjectMeta meta) {
    return FENCED_LABELS.stream()
        .map(meta.getLabels()::get)
        .filter(Objects::nonNull)
        .findFirst()
        .map(value -> isTrue(value) ? Workload.Fencing.FAST : Workload.Fencing.NEVER)
        .orElse(Workload.Fencing.DEFAULT);
  }

  static boolean isTrue(String value) {
    return Set.of("true", "yes", "on", "1").contains(value.strip().toLowerCase(Locale.ROOT));
  }
}
