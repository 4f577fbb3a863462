package io.ashlar.controller.attachment.failover;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.directory.NodeStatus;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.orchestrator.Events;
import io.ashlar.controller.platform.orchestrator.Workload;
import io.ashlar.controller.platform.orchestrator.Workloads;
import io.ashlar.controller.state.VolumeKeys;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.env.Clock;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Restarts pods whose node reports a dead mount. The kubelet restarts containers on the same mount;
 * only a new pod publishes the volume again. Runs on the leader, in one thread.
 */
public final class DeadMountRestarts {
  /** Keeps a mount that breaks again at once from causing a restart loop. */
  static final Duration BACKOFF = Duration.ofMinutes(2);

  private final Cluster cluster;
  private final Workloads workloads;
  private final Events events;
  private final Clock clock;
  private final Map<Mount, Long> handledAtNanos = new HashMap<>();

  /** The pods that used a mount when it was first reported. Later ones got a repaired mount. */
  private final Map<Mount, Set<String>> affected = new HashMap<>();

  private record Mount(NodeId node, VolumeId volume) {}

  public DeadMountRestarts(Cluster cluster, Workloads workloads, Events events, Clock clock) {
    this.cluster = cluster;
    this.workloads = workloads;
    this.events = events;
    this.clock = clock;
  }

  public void step() {
    handledAtNanos.values().removeIf(at -> clock.nanos() - at > BACKOFF.toNanos());
    affected
        .keySet()
        .removeIf(mount ->
            !cluster.nodes().faults().deadMounts(mount.node()).contains(mount.volume().value()));
    for (NodeStatus node : cluster.nodes().all()) {
      List<VolumeId> due =
          cluster.nodes().faults().deadMounts(node.id()).stream()
              .flatMap(id -> usable(id).stream())
              .filter(volume -> !handledAtNanos.containsKey(new Mount(node.id(), volume)))
              .toList();
      if (node.reachable() && !due.isEmpty()) {
        List<Workload> pods = workloads.on(node.id());
        due.forEach(volume -> restartUsers(new Mount(node.id(), volume), pods));
      }
    }
  }

  /** A new pod could not start on a volume that is not writable. */
  private Optional<VolumeId> usable(String id) {
    return VolumeKeys.ofId(id)
        .flatMap(cluster.volumes().cached()::get)
        .map(Versioned::value)
        .filter(record ->
            record.id().value().equals(id) && cluster.health().of(record).state().writable())
        .map(VolumeRecord::id);
  }

  private void restartUsers(Mount mount, List<Workload> pods) {
    handledAtNanos.put(mount, clock.nanos());
    Set<String> uids =
        affected.computeIfAbsent(
            mount, _ -> pods.stream().map(Workload::uid).collect(Collectors.toSet()));
    for (Workload pod : pods) {
      if (!uids.contains(pod.uid())
          || pod.terminating()
          || !pod.volumes().contains(mount.volume())) {
        continue;
      }
      Optional<String> exemption = pod.exemption();
      if (exemption.isEmpty()) {
        workloads.restart(pod);
      }
      events.volume(
          mount.volume(),
          exemption
              .map(why ->
                  Events.warning(
                      "PodRestartNeeded",
                      "Pod %s has a dead mount on node %s. Delete the pod; Ashlar does not,"
                          + " because %s",
                      pod,
                      mount.node(),
                      why))
              .orElseGet(() ->
                  Events.warning(
                      "PodRestarted",
                      "Deleted pod %s because its mount on node %s is dead",
                      pod,
                      mount.node())));
    }
  }
}
