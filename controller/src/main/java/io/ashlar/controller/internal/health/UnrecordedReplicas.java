package io.ashlar.controller.internal.health;

import io.ashlar.controller.nodes.NodeStatus;
import io.ashlar.controller.reconcile.Cluster;
import io.ashlar.controller.state.Grave;
import io.ashlar.controller.state.VolumeKeys;
import io.ashlar.model.VolumeId;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The replicas on reachable nodes that have neither a record nor a tombstone.
 *
 * @param bytes stored by all of them
 */
public record UnrecordedReplicas(int volumes, long bytes) {
  /** From caches and the nodes' last reports. Does not block. */
  public static UnrecordedReplicas of(Cluster cluster) {
    List<ObservedReplica> unnamed =
        cluster.nodes().all().stream()
            .filter(NodeStatus::reachable)
            .flatMap(node -> cluster.nodes().observations().unnamed(node.id()).stream())
            .filter(replica -> !hasRecord(cluster, replica.volume()))
            .toList();
    if (unnamed.isEmpty()) {
      return new UnrecordedReplicas(0, 0);
    }
    Set<Long> tombstoned =
        cluster.graves().cached().values().stream()
            .map(Grave::incarnation)
            .collect(Collectors.toSet());
    List<ObservedReplica> found =
        unnamed.stream().filter(it -> !tombstoned.contains(it.incarnation())).toList();
    return new UnrecordedReplicas(
        (int) found.stream().map(ObservedReplica::volume).distinct().count(),
        found.stream().mapToLong(it -> it.storedBytes() + it.snapshotBytes()).sum());
  }

  private static boolean hasRecord(Cluster cluster, VolumeId volume) {
    return VolumeKeys.ofId(volume.value())
        .flatMap(cluster.volumes().cached()::get)
        .filter(it -> it.value().id().equals(volume))
        .isPresent();
  }
}
