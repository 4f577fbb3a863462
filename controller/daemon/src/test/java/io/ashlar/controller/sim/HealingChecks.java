package io.ashlar.controller.sim;

import io.ashlar.controller.state.RestoreChanges;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A volume that has a good replica and a place for another becomes whole in bounded time, whatever
 * else is pending. Checked after every round, also while faults last.
 */
final class HealingChecks {
  /** The grace period, a second one for a reinstated replica, and a margin. */
  private static final Duration IDLE_MAX = Duration.ofMinutes(30);

  /** A long stride must not count as time in which the controllers could have acted. */
  private static final int ROUNDS_MIN = 7;

  /**
   * @param progress changes while data is copied
   */
  private record Wait(List<Long> progress, long sinceNanos, int rounds) {}

  private final World world;
  private Map<VolumeId, Wait> waits = new HashMap<>();

  HealingChecks(World world) {
    this.world = world;
  }

  void check() {
    Map<VolumeId, Wait> next = new HashMap<>();
    for (VolumeRecord record : canAct() ? world.records() : List.<VolumeRecord>of()) {
      if (isRebuildable(record)) {
        next.put(record.id(), advance(record));
      }
    }
    waits = next;
  }

  private boolean canAct() {
    return !world.store.down
        && world.store.failureRate == 0
        && world.controllers.leader().isPresent()
        && !world.slow.contains(World.Work.RESYNCS)
        && world.nodes.values().stream().allMatch(it -> it.linkUp);
  }

  private Wait advance(VolumeRecord record) {
    Truth truth = world.truth(record.id());
    List<Long> progress =
        truth.replicas.stream().filter(it -> it.resyncing).map(ModelReplica::bytes).toList();
    Wait wait = waits.get(record.id());
    if (wait == null || !wait.progress.equals(progress)) {
      return new Wait(progress, world.loop.now(), 0);
    }
    Violation.require(
        wait.rounds < ROUNDS_MIN || world.loop.since(wait.sinceNanos).compareTo(IDLE_MAX) < 0,
        "a volume is not rebuilt although a node has room: %s; %s",
        record,
        world.nodes.values());
    return new Wait(progress, wait.sinceNanos, wait.rounds + 1);
  }

  /** The in-sync replicas that could serve a request now. */
  List<ModelReplica> working(VolumeRecord record) {
    return world
        .truth(record.id())
        .good()
        .filter(it -> it.node.up && works(it.pool))
        .filter(it ->
            record.replicas().stream()
                .anyMatch(member -> member.inSync() && member.incarnation() == it.incarnation))
        .toList();
  }

  private boolean isRebuildable(VolumeRecord record) {
    // The model's restores have no coordinator, which real ones write through.
    if (!record.visible()
        || !world.truth(record.id()).wanted
        || RestoreChanges.active(record).isPresent()) {
      return false;
    }
    List<ModelReplica> working = working(record);
    return !working.isEmpty()
        && working.size() < record.spec().copies()
        && world.controllers.leader().orElseThrow().cluster().isVerified(record)
        && record.membership().attachment().stream()
            .allMatch(it -> isUp(world.nodes.get(it.node())))
        && world.nodes.values().stream().anyMatch(it -> hasRoom(it, record, working));
  }

  private static boolean isUp(ModelNode node) {
    return node != null && node.up;
  }

  private boolean hasRoom(ModelNode node, VolumeRecord record, List<ModelReplica> working) {
    String diskClass = record.spec().diskClass();
    return node.of(record.id()).isEmpty()
        && new ConvergenceChecks(world).couldTake(node, diskClass, working)
        && works(node.pools.get(diskClass));
  }

  private static boolean works(ModelPool pool) {
    return pool.hungSinceNanos.isEmpty() && !pool.unplugged;
  }
}
