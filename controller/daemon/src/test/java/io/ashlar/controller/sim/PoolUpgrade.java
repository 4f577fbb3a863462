package io.ashlar.controller.sim;

import io.ashlar.controller.state.VolumeRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A managed node pool replaces all of its machines. It adds up to two surge nodes, cordons every
 * old node at once, and drains them in an order of its own, or all together.
 */
final class PoolUpgrade {
  private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(30);
  private static final List<Duration> BOOT_TIMES =
      List.of(Duration.ofSeconds(2), Duration.ofMinutes(1), Duration.ofMinutes(6));

  private final World world;
  private final Timeline timeline;
  private final Faults faults;
  private final ModelKubernetes kubernetes;
  private final int size;
  private final List<ModelNode> old;

  /** The good replicas of the old nodes that are still waiting for their drain. */
  private final Map<ModelNode, List<ModelReplica>> untouched = new LinkedHashMap<>();

  PoolUpgrade(World world, Timeline timeline, Faults faults) {
    this.world = world;
    this.timeline = timeline;
    this.faults = faults;
    kubernetes = world.kubernetes;
    size = world.nodes.size();
    old = new ArrayList<>(world.nodes.values());
  }

  /** Starts in a calm cluster. */
  void run() {
    int surge = world.random.nextInt(3);
    boolean together = world.random.nextInt(4) == 0;
    timeline.note("pool_upgrades_surge_" + surge, together ? "together" : "in turn");
    Collections.shuffle(old, world.random);
    List<Truth> intact =
        world.claims.stream()
            .map(claim -> claim.volume)
            .filter(it -> it != null && it.writes > 0 && it.good().findAny().isPresent())
            .toList();
    for (ModelNode node : old) {
      untouched.put(
          node, node.replicas.values().stream().filter(it -> it.volume.isGood(it)).toList());
    }
    old.stream().limit(surge).forEach(this::addLike);
    for (ModelNode node : old) {
      kubernetes.cordoned.add(node.id);
      timeline.run(Duration.ofSeconds(world.random.nextInt(3)));
    }

    boolean proceeds = true;
    while (proceeds && !old.isEmpty()) {
      proceeds = replaceOneOf(together ? List.copyOf(old) : List.of(old.getFirst()));
    }
    timeline.note(proceeds ? "pool_upgrades_completed" : "pool_upgrades_blocked", old);
    kubernetes.evicting.clear();
    kubernetes.cordoned.clear();
    for (Truth volume : intact) {
      Violation.require(
          !volume.wanted || volume.good().findAny().isPresent(),
          "a node pool upgrade has lost a volume: %s",
          volume);
    }
  }

  private boolean replaceOneOf(List<ModelNode> nodes) {
    timeline.note("drains", nodes);

    for (ModelNode node : nodes) {
      if (kubernetes.reportsEvictions && untouched.containsKey(node)) {
        requireUntouched(node);
      }
      untouched.remove(node);
      kubernetes.drain(node);
    }
    if (world.random.nextInt(4) == 0) {
      timeline.run(Duration.ofSeconds(world.random.nextInt(4)));
      Runnable ending = faults.startInControlPlane();
      timeline.run(Duration.ofSeconds(20));
      timeline.note("faults_ended", "");
      ending.run();
    }
    Supplier<Optional<ModelNode>> drained =
        () -> nodes.stream().filter(it -> !kubernetes.guards.contains(it.id)).findFirst();
    if (!waitFor(() -> drained.get().isPresent())) {
      nodes.forEach(this::requireBlocked);
      return false;
    }
    ModelNode node = drained.get().orElseThrow();
    timeline.run(Duration.ofSeconds(world.random.nextInt(20)));
    timeline.note("nodes_replaced", node);
    old.remove(node);
    world.deleteNode(node);
    timeline.run(world.pick(BOOT_TIMES));
    if (world.nodes.size() - old.size() < size) {
      timeline.note("nodes_added", "");
      addLike(node);
    }
    return true;
  }

  /** In short rounds, since a drain that is idle for two minutes loses its turn. */
  private boolean waitFor(BooleanSupplier condition) {
    Duration step = Duration.ofSeconds(40);
    return LongStream.range(0, DRAIN_TIMEOUT.dividedBy(step))
        .anyMatch(_ -> timeline.runUntil(step, condition));
  }

  private void addLike(ModelNode node) {
    world.addNode(node.zone, node.capacityBytes);
  }

  /** What moves before its node's drain takes space and bandwidth from the drain under way. */
  private void requireUntouched(ModelNode node) {

    for (ModelReplica replica : untouched.get(node)) {
      Violation.require(
          !replica.volume.wanted
              || !replica.volume.isGood(replica)
              || (node.replicas.get(replica.volume.id) == replica && kubernetes.isHeld(node.id)),
          "node %s is given up before its drain: %s",
          node,
          replica.volume);
    }
  }

  private void requireBlocked(ModelNode node) {
    Violation.require(
        "DrainBlocked".equals(kubernetes.drainEvents.get(node.id)) || hasStaleVolume(node),
        "the drain of %s waits for ever: %s",
        node,
        state(node));
    Violation.require(
        hasStaleVolume(node) || volumesOn(node).anyMatch(it -> isStuck(it, node)),
        "the drain of %s is blocked although its volumes fit elsewhere: %s",
        node,
        state(node));
  }

  private String state(ModelNode node) {
    return "%s; nodes %s; guards %s; %s"
        .formatted(
            volumesOn(node).map(it -> world.truth(it.id())).toList(),
            world.nodes.values(),
            kubernetes.guards,
            volumesOn(node)
                .map(it -> it.spec().copiesToWrite() + " of " + it.membership())
                .toList());
  }

  private Stream<VolumeRecord> volumesOn(ModelNode node) {
    return world.records().stream().filter(it -> it.membership().memberOn(node.id).isPresent());
  }

  /** A volume that was lost or unverified before the upgrade needs an operator. */
  private boolean hasStaleVolume(ModelNode node) {
    return volumesOn(node)
        .anyMatch(it ->
            world.truth(it.id()).good().findAny().isEmpty()
                || !world.controllers.any().cluster().isVerified(it));
  }

  /** Whether too few of the nodes that will stay have the volume, or ample space for it. */
  private boolean isStuck(VolumeRecord record, ModelNode drained) {
    Truth volume = world.truth(record.id());
    long bytes = volume.good().mapToLong(ModelReplica::bytes).max().orElseThrow();
    return world.nodes.values().stream()
            .filter(it -> it != drained)
            .filter(it -> !kubernetes.cordoned.contains(it.id) || kubernetes.isHeld(it.id))
            .filter(it ->
                volume.good().anyMatch(replica -> replica.node == it)
                    || ConvergenceChecks.hasAmpleSpace(it, bytes))
            .count()
        < record.spec().copiesToWrite();
  }
}
