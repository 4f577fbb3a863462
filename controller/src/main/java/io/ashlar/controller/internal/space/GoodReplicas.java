package io.ashlar.controller.internal.space;

import io.ashlar.controller.nodes.AgentException;
import io.ashlar.controller.reconcile.Cluster;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Member;
import java.util.function.Predicate;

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
        .filter(member -> !cluster.health().isDefective(member))
        .anyMatch(member -> cluster.nodes().isHeard(member.node()) && isComplete(cluster, member));
  }

  private static boolean isComplete(Cluster cluster, Member member) {
    try {
      return cluster.agents().listReplicas(member.node()).stream()
          .anyMatch(replica -> replica.incarnation() == member.incarnation() && replica.whole());
    } catch (AgentException unknown) {
      return false;
    }
  }
}
