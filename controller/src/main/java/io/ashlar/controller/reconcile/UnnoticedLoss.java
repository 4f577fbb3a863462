package io.ashlar.controller.reconcile;

import io.ashlar.controller.nodes.AgentException;
import io.ashlar.controller.nodes.NodeAgents.Replica;
import io.ashlar.controller.nodes.NodeStatus;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Copies that a record names in sync, and that their node has not, or not all of: its machine or a
 * disk was replaced while nobody used the volume. Only a coordinator looks at copies, so without
 * one the record would go on naming them until the last one is replaced, too.
 */
final class UnnoticedLoss {
  private final Cluster cluster;

  /** By node: the process that was asked, and the incarnations that it lacked. */
  private final Map<NodeId, Finding> findings = new ConcurrentHashMap<>();

  private record Finding(long instance, Set<Long> lost) {}

  UnnoticedLoss(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Asks all nodes. What the records name was there before that. */
  void look() {
    findings.keySet().removeIf(node -> !cluster.nodes().isReachable(node));
    cluster.nodes().all().stream().filter(NodeStatus::reachable).forEach(this::ask);
  }

  /** Asks the nodes that have restarted since, perhaps as new machines with blank disks. */
  void lookAtRestarted() {
    for (NodeStatus node : cluster.nodes().all()) {
      Finding last = findings.get(node.id());
      if (node.reachable() && (last == null || last.instance() != node.record().instance())) {
        ask(node);
      }
    }
  }

  private void ask(NodeStatus node) {
    Set<Long> lost =
        cluster.volumesOn(node.id()).stream()
            .map(Versioned::value)
            .filter(record -> record.exists() && record.membership().attachment().isEmpty())
            .flatMap(record -> record.membership().memberOn(node.id()).stream())
            .filter(Member::inSync)
            .map(Member::incarnation)
            .collect(Collectors.toCollection(HashSet::new));
    try {
      if (!lost.isEmpty()) {
        lost.removeAll(completeReplicas(cluster, node.id()));
      }
      findings.put(node.id(), new Finding(node.record().instance(), lost));
    } catch (AgentException unknown) {
      findings.remove(node.id());
    }
  }

  /** Their incarnations. */
  static Set<Long> completeReplicas(Cluster cluster, NodeId node) throws AgentException {
    return cluster.agents().listReplicas(node).stream()
        .filter(Replica::whole)
        .map(Replica::incarnation)
        .collect(Collectors.toSet());
  }

  boolean foundAny() {
    return findings.values().stream().anyMatch(finding -> !finding.lost().isEmpty());
  }

  boolean concerns(Member member) {
    Finding finding = findings.get(member.node());
    return member.inSync() && finding != null && finding.lost().contains(member.incarnation());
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
