package io.ashlar.controller.replica.drain;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.placement.Placement;
import io.ashlar.controller.platform.Drains;
import io.ashlar.controller.platform.orchestrator.Events;
import io.ashlar.controller.platform.orchestrator.Events.Notice;
import io.ashlar.controller.platform.orchestrator.Machine;
import io.ashlar.controller.replica.DrainPolicy;
import io.ashlar.controller.replica.ReplicaAddition;
import io.ashlar.controller.state.TrashEntry;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Finds and words what keeps a cordoned node from being drained. Stateless. */
final class DrainObstacles {
  private static final String BLOCKED = "DrainBlocked";

  record Obstacle(Optional<VolumeId> volume, Notice notice) {
    /** Whether it lasts until an operator or the node pool acts. */
    boolean blocks() {
      return notice.reason().equals(BLOCKED);
    }
  }

  private final Cluster cluster;

  DrainObstacles(Cluster cluster) {
    this.cluster = cluster;
  }

  /**
   * @param drains with this node as evacuating
   * @param confirmed whether an in-sync replica on another node counts
   */
  Optional<Obstacle> find(
      NodeId node, Drains drains, List<VolumeRecord> volumes, Predicate<Member> confirmed) {
    List<VolumeRecord> atRisk =
        volumes.stream()
            .filter(record -> record.operations().deleting().isEmpty())
            .filter(record ->
                !cluster.isVerified(record)
                    || DrainPolicy.remaining(cluster.nodes(), drains, record)
                            .filter(Member::inSync)
                            .filter(member -> cluster.nodes().isReachable(member.node()))
                            .filter(confirmed)
                            .count()
                        < needed(record, node))
            // The trash is moved where it can be, and otherwise shares the node's fate.
            .filter(record ->
                !TrashEntry.yields(record)
                    || !cluster.isVerified(record)
                    || immovable(node, drains, record).isEmpty())
            .toList();
    return unreadable(node)
        .or(() -> atRisk.stream().flatMap(it -> immovable(node, drains, it).stream()).findFirst())
        .or(() -> atRisk.stream().findFirst().map(record -> tooFewReplicas(node, record)))
        .or(() -> nfsServer(node, volumes));
  }

  Optional<Obstacle> unreadable(NodeId node) {
    return cluster.volumes().unreadable().stream()
        .filter(record -> record.mayMention("membership", node.value()))
        .findFirst()
        .map(record ->
            new Obstacle(
                Optional.empty(),
                blocked(
                    node,
                    "record " + record.name() + " is unreadable and may have a replica here")));
  }

  private Optional<Obstacle> immovable(NodeId node, Drains drains, VolumeRecord record) {
    String why;
    if (record.exists() && cluster.health().of(record).available() == 0) {
      why = "has no reachable in-sync replica to copy from";
    } else if (DrainPolicy.remaining(cluster.nodes(), drains, record).count()
        < needed(record, node)) {
      Placement.Plan plan = ReplicaAddition.plan(cluster, drains, record, Set.of());
      if (!plan.chosen().isEmpty()
          || (!record.trashed() && cluster.space().trash().wouldFit(plan, 1) > 0)) {
        return Optional.empty();
      }
      why =
          "would not stay writable, and no node can take its replica; add a disk, or add or uncordon a node (%.400s)"
              .formatted(plan.reasons());
    } else {
      return Optional.empty();
    }
    return Optional.of(
        new Obstacle(
            Optional.of(record.id()),
            blocked(
                node,
                "volume "
                    + record.spec().name()
                    + (record.trashed() ? ", which is in the trash and can be purged, " : " ")
                    + why)));
  }

  private int needed(VolumeRecord record, NodeId node) {
    return DrainPolicy.needed(cluster.nodes(), record, node);
  }

  private Obstacle tooFewReplicas(NodeId node, VolumeRecord record) {
    return new Obstacle(
        Optional.of(record.id()),
        waiting(
            node,
            "volume %s has %d in-sync replicas on other nodes with a running drain guard"
                .formatted(record.spec().name(), needed(record, node))));
  }

  private static Optional<Obstacle> nfsServer(NodeId node, List<VolumeRecord> volumes) {
    return volumes.stream()
        .filter(record -> record.shared() && record.attachedTo(node))
        .findFirst()
        .map(record ->
            new Obstacle(
                Optional.of(record.id()),
                waiting(node, "the NFS server of volume " + record.spec().name() + " has moved")));
  }

  static Obstacle turnOf(NodeId other, NodeId node) {
    return new Obstacle(Optional.empty(), waiting(node, "that of node " + other + " has ended"));
  }

  private static Notice waiting(NodeId node, String until) {
    return Events.normal(
        "DrainWaiting", "The drain of node %s continues once %s. %s", node, until, override(node));
  }

  private static Notice blocked(NodeId node, String why) {
    return Events.warning(BLOCKED, "Node %s cannot be drained: %s. %s", node, why, override(node));
  }

  private static String override(NodeId node) {
    return "To drain anyway, at the risk of downtime or data loss: kubectl annotate node %s %s=true"
        .formatted(node, Machine.ALLOW_DRAIN);
  }
}
