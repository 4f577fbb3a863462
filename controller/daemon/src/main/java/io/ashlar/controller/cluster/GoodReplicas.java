package io.ashlar.controller.cluster;

import io.ashlar.controller.directory.AgentException;
import io.ashlar.controller.directory.NodeAgents;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Confirms with the nodes that a volume is safe without its out-of-sync replicas. */
public final class GoodReplicas {
  private GoodReplicas() {}

  /**
   * Whether the node of one of these in-sync replicas holds it completely. The record is not
   * enough: it still lists a replica whose disk was wiped. Blocks.
   */
  public static boolean anyConfirmed(
      Cluster cluster, VolumeRecord volume, Predicate<Member> which) {
    return volume.membership().members().stream()
        .filter(member -> member.inSync() && which.test(member))
        .filter(cluster.health()::mayServe)
        .filter(member -> !cluster.nodes().dependencies().isStalled(member))
        .anyMatch(member -> cluster.nodes().isHeard(member.node()) && isComplete(cluster, member));
  }

  /** The incarnations of the complete replicas on a node. Blocks. */
  public static Set<Long> completeOn(Cluster cluster, NodeId node) throws AgentException {
    return cluster.agents().listReplicas(node).stream()
        .filter(NodeAgents.Replica::whole)
        .map(NodeAgents.Replica::incarnation)
        .collect(Collectors.toSet());
  }

  private static boolean isComplete(Cluster cluster, Member member) {
    try {
      return completeOn(cluster, member.node()).contains(member.incarnation());
    } catch (AgentException unknown) {
      return false;
    }
  }
}
