package io.ashlar.controller.reconcile;

import static java.util.stream.Collectors.groupingBy;

import io.ashlar.controller.nodes.AgentException;
import io.ashlar.controller.nodes.NodeAgents.Replica;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Copies that a record names in sync, and that their node has not, or not all of: its machine or a
 * disk was replaced while nobody used the volume. Only a coordinator looks at copies, so without
 * one the record would go on naming them until the last one is replaced, too.
 */
final class UnnoticedLoss {
  private final Cluster cluster;

  /** Incarnations of them. */
  private volatile Set<Long> lost = Set.of();

  UnnoticedLoss(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Asks all nodes. What the records name was there before that. */
  void look() {
    Map<NodeId, List<Member>> members =
        cluster.volumes().cached().all().stream()
            .map(Versioned::value)
            .filter(record -> record.exists() && record.membership().attachment().isEmpty())
            .flatMap(record -> record.membership().members().stream())
            .filter(member -> member.inSync() && cluster.nodes().isReachable(member.node()))
            .collect(groupingBy(Member::node));
    Set<Long> found = new HashSet<>();
    members.forEach((node, its) -> found.addAll(missing(node, its)));
    lost = Set.copyOf(found);
  }

  private Set<Long> missing(NodeId node, List<Member> members) {
    try {
      Set<Long> there =
          cluster.agents().listReplicas(node).stream()
              .filter(Replica::whole)
              .map(Replica::incarnation)
              .collect(Collectors.toSet());
      return members.stream()
          .map(Member::incarnation)
          .filter(incarnation -> !there.contains(incarnation))
          .collect(Collectors.toSet());
    } catch (AgentException unknown) {
      return Set.of();
    }
  }

  boolean concerns(Member member) {
    return member.inSync() && lost.contains(member.incarnation());
  }

  /** Whether a coordinator can do something about it: another copy is there. */
  boolean canBeRepaired(VolumeRecord record) {
    List<Member> members = record.membership().members();
    return members.stream().anyMatch(this::concerns)
        && members.stream()
            .anyMatch(
                member ->
                    member.inSync()
                        && !concerns(member)
                        && cluster.nodes().isReachable(member.node()));
  }
}
