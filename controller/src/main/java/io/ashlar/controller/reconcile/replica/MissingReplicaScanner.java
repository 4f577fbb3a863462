package io.ashlar.controller.reconcile.replica;

import io.ashlar.controller.internal.observe.ReplicaSurvey;
import io.ashlar.controller.internal.space.GoodReplicas;
import io.ashlar.controller.nodes.AgentException;
import io.ashlar.controller.nodes.NodeStatus;
import io.ashlar.controller.reconcile.Cluster;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import java.util.Set;

/**
 * A view of the replicas that are recorded as in sync but missing from their nodes. Thread-safe.
 *
 * @deprecated use {@link Cluster#health}
 */
@Deprecated
public final class MissingReplicaScanner {
  private final Cluster cluster;

  public MissingReplicaScanner(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Queries all nodes. */
  public void scan() {
    cluster.nodes().all().forEach(node -> new ReplicaSurvey(cluster).survey(node.id()));
  }

  /** Queries the nodes that have restarted since, perhaps as new machines with blank disks. */
  public void scanRestarted() {
    cluster.nodes().all().stream()
        .map(NodeStatus::id)
        .filter(node -> !cluster.nodes().observations().isCurrent(node))
        .forEach(new ReplicaSurvey(cluster)::survey);
  }

  /** Their incarnations. */
  public static Set<Long> completeReplicas(Cluster cluster, NodeId node) throws AgentException {
    return GoodReplicas.completeOn(cluster, node);
  }

  public boolean foundAny() {
    return cluster.volumes().cached().values().stream()
        .flatMap(record -> record.membership().members().stream())
        .anyMatch(this::concerns);
  }

  public boolean concerns(Member member) {
    return member.inSync() && cluster.health().isDefective(member);
  }

  /** Whether a replica is missing and another can be the resync source. */
  public boolean canBeRepaired(VolumeRecord record) {
    return record.membership().members().stream().anyMatch(this::concerns)
        && cluster.health().assess(record).repairable();
  }
}
