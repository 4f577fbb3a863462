package io.ashlar.sim;

import static io.ashlar.sim.SimCluster.SECOND;

import io.ashlar.model.NodeId;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** When pods fail over and where they may go, with the times of the failover guide. */
final class SimFailover {
  private static final long NODE_LOST = 20 * SECOND;
  private static final long BLOCKED = 15 * SECOND;
  private static final long QUARANTINE = 60 * SECOND;

  private final SimCluster cluster;
  private final Map<NodeId, Long> quarantinedUntil = new TreeMap<>();
  private long unblockedAt;

  SimFailover(SimCluster cluster) {
    this.cluster = cluster;
  }

  boolean isDue(NodeId attached) {
    long now = cluster.events().now();
    quarantinedUntil
        .entrySet()
        .removeIf(it -> it.getValue() < now && !cluster.links().culprits().contains(it.getKey()));
    Set<NodeId> toAvoid = cluster.links().toAvoid(attached);
    if (toAvoid.isEmpty()) {
      unblockedAt = now;
    } else if (now - unblockedAt >= BLOCKED) {
      toAvoid.forEach(node -> quarantinedUntil.put(node, now + QUARANTINE));
      unblockedAt = now;
      cluster.summary().linkFailovers++;
      return true;
    }
    return cluster.links().silentFor(attached) >= NODE_LOST;
  }

  boolean isSchedulable(NodeId node) {
    Long until = quarantinedUntil.get(node);
    return until == null
        || (until < cluster.events().now() && !cluster.links().culprits().contains(node));
  }
}
