package io.ashlar.controller.sim;

import io.ashlar.controller.metadata.ClusterStore;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.DiskClass;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Gives nodes further disk classes, and has users move their volumes between them amid faults. */
final class ClassChanges {
  private static final List<String> CLASSES = List.of(DiskClass.DEFAULT, "fast", "bulk");

  private final World world;
  private final Timeline timeline;

  /** The new replicas of the moves within one node that were seen. */
  private final Set<Long> seen = new HashSet<>();

  ClassChanges(World world, Timeline timeline, long poolBytes) {
    this.world = world;
    this.timeline = timeline;
    world.equip =
        node -> {
          if (world.random.nextInt(5) > 0) {
            node.addPool("fast", poolBytes * 3 / 4);
          }
          if (world.random.nextBoolean()) {
            node.addPool("bulk", poolBytes * 2);
          }
        };
  }

  /** Changes a class, and usually returns while a replica is on its way, so that faults hit it. */
  void begin(ModelClaim claim) {
    set(claim);
    if (world.random.nextInt(4) > 0) {
      timeline.runUntil(
          Duration.ofMinutes(1),
          () ->
              world
                  .record(claim.name)
                  .filter(it -> it.operations().moving().isPresent())
                  .isPresent());
      timeline.run(Duration.ofSeconds(world.random.nextInt(6)));
    }
    if (world.random.nextInt(6) == 0) {
      set(claim);
    }
  }

  void set(ModelClaim claim) {
    String diskClass = world.pick(CLASSES);
    timeline.note("user_sets_class", claim.name + " " + diskClass);
    try {
      if (claim.volume != null) {
        world
            .controllers
            .any()
            .client()
            .set(claim.volume.id, Map.of("ashlar.io/disk-class", diskClass));
      }
    } catch (RefusedException | ClusterStore.StoreException refused) {
      world.count("class_changes_refused");
    }
  }

  /** A node restarts without the disks of one class. Returns what brings them back. */
  Runnable unplug(ModelClaim focus) {
    List<ModelReplica> candidates =
        focus.volume.replicas.stream()
            .filter(it -> it.node.up && it.node.pools.size() > 1)
            .toList();
    if (candidates.isEmpty()) {
      return () -> {};
    }
    ModelReplica hit = world.pick(candidates);
    timeline.note("pools_unplugged", hit);
    restart(hit, true);
    return () -> restart(hit, false);
  }

  private static void restart(ModelReplica hit, boolean unplugged) {
    hit.pool.unplugged = unplugged;
    if (hit.node.up) {
      hit.node.stop();
      hit.node.start();
    }
  }

  /** At most one replica on each node may stay, or one node would count as two copies. */
  void check() {
    for (VolumeRecord record : world.records()) {
      List<NodeId> staying =
          record.replicas().stream().filter(it -> !it.leaving()).map(Member::node).toList();
      Violation.require(
          Set.copyOf(staying).size() == staying.size(),
          "two replicas stay on one node: %s",
          record.membership());
      for (Member member : record.replicas()) {
        if (record.successorOnNode(member).filter(it -> seen.add(it.replica())).isPresent()) {
          world.count("moves_within_a_node");
        }
      }
    }
  }
}
