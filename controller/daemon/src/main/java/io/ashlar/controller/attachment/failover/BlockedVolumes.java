package io.ashlar.controller.attachment.failover;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.directory.NodeStatus;
import io.ashlar.controller.directory.health.Connectivity;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.env.Clock;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import io.ashlar.network.LinkGraph;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the volumes that failed links have kept blocked on a node, and that would work on another.
 * Confined to the thread of {@link PodFailover}.
 */
final class BlockedVolumes {
  private final Cluster cluster;
  private final Clock clock;
  private Map<NodeId, Map<VolumeId, Blockage>> blocked = Map.of();

  private record Blockage(Set<NodeId> toAvoid, long sinceNanos) {}

  BlockedVolumes(Cluster cluster, Clock clock) {
    this.cluster = cluster;
    this.clock = clock;
  }

  void observe() {
    LinkGraph links = cluster.nodes().connectivity().links();
    Map<NodeId, Map<VolumeId, Blockage>> next = new HashMap<>();
    for (NodeStatus node : cluster.nodes().all()) {
      if (links.isSingledOut(node.id()) && !cluster.nodes().mostAreUnreachable()) {
        next.put(node.id(), observe(node.id(), blocked.getOrDefault(node.id(), Map.of())));
      }
    }
    blocked = next;
  }

  private Map<VolumeId, Blockage> observe(NodeId node, Map<VolumeId, Blockage> before) {
    Set<NodeId> storage = cluster.nodes().liveStorageNodes();
    Map<VolumeId, Blockage> found = new HashMap<>();
    // The index by node omits NFS clients.
    for (VolumeRecord record : cluster.volumes().cached().values()) {
      Set<NodeId> toAvoid = cluster.health().links(record).toAvoid(node, storage);
      boolean nfsServer = record.shared() && record.attachedTo(node); // it moves without its pods
      if (!toAvoid.isEmpty() && !nfsServer) {
        Blockage old = before.get(record.id());
        found.put(record.id(), new Blockage(toAvoid, old == null ? clock.nanos() : old.sinceNanos));
      }
    }
    return found;
  }

  boolean anyOn(NodeId node) {
    return !toAvoid(node, blocked.getOrDefault(node, Map.of()).keySet()).isEmpty();
  }

  /** The nodes that a pod with these volumes must leave or avoid; empty if it can stay. */
  Set<NodeId> toAvoid(NodeId node, Set<VolumeId> volumes) {
    return volumes.stream()
        .flatMap(volume -> Stream.ofNullable(blocked.getOrDefault(node, Map.of()).get(volume)))
        .filter(it -> clock.nanos() - it.sinceNanos >= Connectivity.OBSERVATION_TIME.toNanos())
        .flatMap(it -> it.toAvoid.stream())
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
