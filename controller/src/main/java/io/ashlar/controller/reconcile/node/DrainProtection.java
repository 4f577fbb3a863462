package io.ashlar.controller.reconcile.node;

import io.ashlar.controller.internal.space.GoodReplicas;
import io.ashlar.controller.nodes.AgentException;
import io.ashlar.controller.orchestrator.DrainGuards;
import io.ashlar.controller.orchestrator.Events;
import io.ashlar.controller.orchestrator.Events.Notice;
import io.ashlar.controller.orchestrator.Machine;
import io.ashlar.controller.orchestrator.Machines;
import io.ashlar.controller.placement.Placement;
import io.ashlar.controller.reconcile.Cluster;
import io.ashlar.controller.reconcile.replica.DrainPolicy;
import io.ashlar.controller.reconcile.replica.ReplicaAddition;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.env.Clock;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a drain guard on every node with replicas, and removes it once the node is cordoned and
 * {@link DrainPolicy} holds. Guards block by default, so a drain also waits while no controller
 * runs. Runs on the leader, in one thread.
 */
public final class DrainProtection {
  private static final Logger log = LoggerFactory.getLogger(DrainProtection.class);

  /** Events expire after an hour, and a blocked drain can last longer. */
  private static final Duration REMINDER_INTERVAL = Duration.ofMinutes(10);

  private final Cluster cluster;
  private final Machines machines;
  private final DrainGuards guards;
  private final Events events;
  private final Clock clock;
  private final Map<NodeId, Reported> reported = new HashMap<>();

  /**
   * The keys of the volumes that a cordoned node has held. One that has moved away still holds the
   * drain until its new node is guarded.
   */
  private final Map<NodeId, Set<String>> hosted = new HashMap<>();

  private record Obstacle(Optional<VolumeId> volume, Notice notice) {}

  private record Reported(Optional<VolumeId> volume, String reason, long atNanos) {}

  public DrainProtection(
      Cluster cluster, Machines machines, DrainGuards guards, Events events, Clock clock) {
    this.cluster = cluster;
    this.machines = machines;
    this.guards = guards;
    this.events = events;
    this.clock = clock;
  }

  public void step() {
    if (!cluster.nodes().haveSpoken()) {
      return;
    }
    Set<NodeId> guarded = guards.nodes();
    Set<NodeId> nodes = new TreeSet<>(guarded);
    cluster.nodes().all().forEach(node -> nodes.add(node.id()));
    reported
        .keySet()
        .removeIf(node -> !cluster.nodes().isCordoned(node) || !guarded.contains(node));
    hosted.keySet().removeIf(node -> !cluster.nodes().isCordoned(node) || !guarded.contains(node));
    boolean drainWaits = guarded.stream().anyMatch(cluster.nodes()::isCordoned);
    for (NodeId node : nodes) {
      if (needsGuard(node, guarded.contains(node))) {
        guards.ensure(node, !drainWaits);
      } else if (guarded.contains(node)) {
        guards.remove(node);
        log.info("drain guard removed node={}", node);
      }
    }
  }

  private boolean needsGuard(NodeId node, boolean guarded) {
    Optional<Machine> machine = machines.cached(node).filter(Machine::drainProtected);
    if (machine.isEmpty()) {
      return false;
    }
    if (!machine.get().cordoned()) {
      return withReplicaOn(node, cluster.volumesOn(node)).findAny().isPresent()
          || unreadable(node).isPresent();
    }
    // The machine may be deleted next, so a removal is confirmed with the disks, then the store.
    Map<NodeId, Set<Long>> replicas = new HashMap<>();
    Predicate<Member> confirmed =
        member ->
            !guarded
                || replicas
                    .computeIfAbsent(member.node(), this::confirmedReplicas)
                    .contains(member.incarnation());
    Set<String> keys = hosted.computeIfAbsent(node, _ -> new TreeSet<>());
    withReplicaOn(node, cluster.volumesOn(node)).forEach(volume -> keys.add(volume.key()));
    List<Versioned<VolumeRecord>> cached =
        keys.stream().flatMap(key -> cluster.volumes().cached().get(key).stream()).toList();
    Optional<Obstacle> obstacle =
        obstacle(node, cached, _ -> true).or(() -> obstacle(node, cached, confirmed));
    if (obstacle.isEmpty() && guarded) {
      obstacle = obstacle(node, withReplicaOn(node, cluster.volumes().list()).toList(), confirmed);
    }
    obstacle.ifPresent(it -> report(node, it));
    return obstacle.isPresent();
  }

  private static Stream<Versioned<VolumeRecord>> withReplicaOn(
      NodeId node, List<Versioned<VolumeRecord>> volumes) {
    return volumes.stream()
        .filter(volume -> volume.value().membership().memberOn(node).isPresent());
  }

  /** The complete replicas of a node that is itself safe from a drain. */
  private Set<Long> confirmedReplicas(NodeId node) {
    if (machines
        .read(node)
        .filter(it -> !it.cordoned() && (!it.drainProtected() || guards.isRunning(node)))
        .isEmpty()) {
      return Set.of();
    }
    try {
      return GoodReplicas.completeOn(cluster, node);
    } catch (AgentException unknown) {
      return Set.of();
    }
  }

  private Optional<Obstacle> obstacle(
      NodeId node, List<Versioned<VolumeRecord>> volumes, Predicate<Member> confirmed) {
    List<VolumeRecord> atRisk =
        volumes.stream()
            .map(Versioned::value)
            .filter(record -> record.operations().deleting().isEmpty())
            .filter(
                record ->
                    !cluster.isSure(record)
                        || DrainPolicy.remaining(cluster.nodes(), record)
                                .filter(Member::inSync)
                                .filter(confirmed)
                                .count()
                            < record.spec().copiesToWrite())
            .toList();
    return unreadable(node)
        .or(() -> atRisk.stream().flatMap(record -> immovable(node, record).stream()).findFirst())
        .or(() -> atRisk.isEmpty() ? nfsServer(node, volumes) : Optional.empty())
        .or(
            () ->
                atRisk.stream()
                    .findFirst()
                    .map(
                        record ->
                            new Obstacle(
                                Optional.of(record.id()),
                                Events.normal(
                                    "DrainWaiting",
                                    "The drain of node %s continues once volume %s has %d in-sync"
                                        + " replicas on uncordoned nodes with a running drain"
                                        + " guard. %s",
                                    node,
                                    record.spec().name(),
                                    record.spec().copiesToWrite(),
                                    override(node)))));
  }

  private static Optional<Obstacle> nfsServer(NodeId node, List<Versioned<VolumeRecord>> volumes) {
    return volumes.stream()
        .map(Versioned::value)
        .filter(record -> record.shared() && record.attachedTo(node))
        .findFirst()
        .map(
            record ->
                new Obstacle(
                    Optional.of(record.id()),
                    Events.normal(
                        "DrainWaiting",
                        "The drain of node %s continues once the NFS server of volume %s has moved."
                            + " %s",
                        node,
                        record.spec().name(),
                        override(node))));
  }

  private Optional<Obstacle> unreadable(NodeId node) {
    return cluster.volumes().unreadable().stream()
        .filter(record -> record.mayMention("membership", node.value()))
        .findFirst()
        .map(
            record ->
                new Obstacle(
                    Optional.empty(),
                    blocked(
                        node,
                        "record " + record.name() + " is unreadable and may have a replica here")));
  }

  private Optional<Obstacle> immovable(NodeId node, VolumeRecord record) {
    String why;
    if (record.exists() && cluster.health().of(record).available() == 0) {
      why = "has no reachable in-sync replica to copy from";
    } else if (DrainPolicy.remaining(cluster.nodes(), record).count()
        < record.spec().copiesToWrite()) {
      Placement.Plan plan = ReplicaAddition.plan(cluster, record, Set.of());
      if (!plan.chosen().isEmpty()) {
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
            Optional.of(record.id()), blocked(node, "volume " + record.spec().name() + " " + why)));
  }

  private static Notice blocked(NodeId node, String why) {
    return Events.warning(
        "DrainBlocked", "Node %s cannot be drained: %s. %s", node, why, override(node));
  }

  private static String override(NodeId node) {
    return "To drain anyway, at the risk of downtime or data loss: kubectl annotate node %s %s=true"
        .formatted(node, Machine.ALLOW_DRAIN);
  }

  private void report(NodeId node, Obstacle obstacle) {
    Reported last = reported.get(node);
    Notice notice = obstacle.notice();
    if (last == null
        || !last.volume().equals(obstacle.volume())
        || !last.reason().equals(notice.reason())
        || clock.nanos() - last.atNanos() > REMINDER_INTERVAL.toNanos()) {
      reported.put(node, new Reported(obstacle.volume(), notice.reason(), clock.nanos()));
      events.node(node, notice);
      obstacle.volume().ifPresent(volume -> events.volume(volume, notice));
    }
  }
}
