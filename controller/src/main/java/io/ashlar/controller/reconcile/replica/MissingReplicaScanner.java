package io.ashlar.controller.reconcile.replica;

import io.ashlar.controller.nodes.AgentException;
import io.ashlar.controller.nodes.NodeAgents.Replica;
import io.ashlar.controller.nodes.NodeStatus;
import io.ashlar.controller.reconcile.Cluster;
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
 * Finds replicas of detached volumes that are recorded as in sync but missing or incomplete, after
 * a machine or disk was replaced. Without a coordinator nothing else would notice before the last
 * replica is lost too. Thread-safe.
 */
public final class MissingReplicaScanner {
  private final Cluster cluster;

  /** By node: the process that was asked, and the incarnations that it lacked. */
  private final Map<NodeId, Finding> findings = new ConcurrentHashMap<>();

  private record Finding(long instance, Set<Long> lost) {}

  public MissingReplicaScanner(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Queries all nodes. Records are read first, so each named replica predates the listing. */
  public void scan() {
    findings.keySet().removeIf(node -> !cluster.nodes().isReachable(node));
    cluster.nodes().all().stream().filter(NodeStatus::reachable).forEach(this::ask);
  }

  /** Asks the nodes that have restarted since, perhaps as new machines with blank disks. */
  public void scanRestarted() {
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
  public static Set<Long> completeReplicas(Cluster cluster, NodeId node) throws AgentException {
    return cluster.agents().listReplicas(node).stream()
        .filter(Replica::whole)
        .map(Replica::incarnation)
        .collect(Collectors.toSet());
  }

  public boolean foundAny() {
    return findings.values().stream().anyMatch(finding -> !finding.lost().isEmpty());
  }

  public boolean concerns(Member member) {
    Finding finding = findings.get(member.node());
    return member.inSync() && finding != null && finding.lost().contains(member.incarnation());
  }

  /** Whether a replica is missing and another can be the resync source. */
  public boolean canBeRepaired(VolumeRecord record) {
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
