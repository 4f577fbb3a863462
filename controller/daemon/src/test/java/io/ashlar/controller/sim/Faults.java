package io.ashlar.controller.sim;

import io.ashlar.control.v1.Disk;
import io.ashlar.controller.SimController;
import io.ashlar.controller.metadata.ClusterStore;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.DiskClass;
import io.ashlar.model.FeatureLevel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Starts faults and maintenance. Each returns what ends it. */
final class Faults {
  private static final Runnable NOTHING = () -> {};

  private final ModelSite site;
  private final World world;
  private final Timeline timeline;
  private long corruptBlocks;
  private int failedDisks;

  /** What a store restore brings back. */
  SimStore.Backup backup;

  Faults(ModelSite site, Timeline timeline) {
    this.site = site;
    this.world = site.world;
    this.timeline = timeline;
  }

  /**
   * @param focus half of the faults hit a node of this volume, so that they add up
   */
  Runnable start(Fault fault, Truth focus) {
    List<ModelNode> up = schedulable();
    if (up.isEmpty()) {
      return NOTHING;
    }
    List<ModelNode> holders = up.stream().filter(it -> !it.of(focus.id).isEmpty()).toList();
    return begin(
        fault,
        world.pick(holders.isEmpty() || world.random.nextBoolean() ? up : holders),
        _ -> false);
  }

  /** On a node with a replica of the volume, or on the one where it is attached. */
  Runnable strike(Fault fault, VolumeRecord volume) {
    boolean hitsData = Set.of(Fault.CORRUPTION, Fault.FAILED_DISK, Fault.HUNG_DISK).contains(fault);
    List<ModelNode> nodes =
        schedulable().stream()
            .filter(it -> !it.of(volume.id()).isEmpty() || (!hitsData && volume.usedBy(it.id)))
            .toList();
    Violation.require(
        !nodes.isEmpty() && schedulable().size() > 2, "%s cannot strike %s", fault, volume);
    return begin(fault, world.pick(nodes), it -> it.volume.id.equals(volume.id()));
  }

  List<ModelNode> schedulable() {
    return world.nodes.values().stream().filter(world.kubernetes::isSchedulable).toList();
  }

  /**
   * @param certain the replicas that a failed disk does not spare
   */
  Runnable begin(Fault fault, ModelNode node, Predicate<ModelReplica> certain) {
    List<ModelNode> up = schedulable();
    return switch (fault) {
      case NODE_OUTAGE -> stop("node_outages", List.of(node));
      case ZONE_OUTAGE ->
          stop("zone_outages", up.stream().filter(it -> it.zone.equals(node.zone)).toList());
      case BLANK_NODE -> wipe(node, false);
      case BLANK_REBOOT -> wipe(node, true);
      case NODE_DELETED -> lose(node);
      case DRAIN -> drain(node);
      case API_OUTAGE -> apiOutage();
      case FLAKY_API -> flakyApi();
      case CONTROLLER_CRASH -> killControllers();
      case LEADER_CHANGE -> expireLease();
      case CORRUPTION -> corrupt(node);
      case FAILED_DISK -> loseShards(node, certain);
      case NODE_DEATH -> up.size() > 2 ? kill(node) : NOTHING;
      case HUNG_DISK -> hangDisk(node);
      case LINK_DOWN -> cutLink(node);
      case TARGET_OUTAGE -> targetOutage();
      case CLOCK_JUMP -> jumpClock();
      case UPGRADE -> upgrade();
      case STORE_RESTORE -> restoreStore();
    };
  }

  /** One of the volume's nodes dies, if two others are left. */
  void killNodeOf(Truth volume) {
    if (world.nodes.size() > 2) {
      var _ = kill(world.pick(volume.replicas).node);
    }
  }

  private Runnable kill(ModelNode node) {
    timeline.note("dead_nodes", node);
    node.stop();
    node.wipe();
    return NOTHING;
  }

  private Runnable hangDisk(ModelNode node) {
    timeline.note("hung_disks", node);
    ModelPool pool = node.pools.get(DiskClass.DEFAULT);
    pool.hungSinceNanos = Optional.of(world.loop.now());
    return () -> pool.hungSinceNanos = Optional.empty();
  }

  private Runnable cutLink(ModelNode node) {
    timeline.note("nodes_cut_off", node);
    node.linkUp = false;
    return () -> node.linkUp = true;
  }

  private Runnable targetOutage() {
    timeline.note("target_outages", "");
    site.movers.targetDown = true;
    site.movers.targetRefuses = world.random.nextBoolean();
    return () -> site.movers.targetDown = false;
  }

  private Runnable jumpClock() {
    timeline.note("clock_jumps", "");
    world.loop.clockError = Duration.ofDays(world.random.nextBoolean() ? -30 : 30);
    return () -> world.loop.clockError = Duration.ZERO;
  }

  /** A rolling restart, after which the daemons support the newest feature level. */
  private Runnable upgrade() {
    timeline.note("upgrades", "");
    if (world.featureLevel < FeatureLevel.SUPPORTED) {
      world.featureLevel = FeatureLevel.SUPPORTED;
      world.controllers.killAll();
      world.controllers.startAll();
    }
    for (ModelNode node : world.nodes.values().stream().filter(it -> it.up).toList()) {
      node.stop();
      node.start();
      timeline.run(Duration.ofSeconds(5));
    }
    return NOTHING;
  }

  Runnable restoreStore() {
    timeline.note("restored_stores", "");
    world.controllers.killAll();
    world.trash.forgetAll();
    world.store.restore(backup);
    world.controllers.startAll();
    if (world.random.nextInt(3) == 0) {
      declareRestore();
    }
    return NOTHING;
  }

  /** Some operators do not wait for its detection. */
  private void declareRestore() {
    world.controllers.elect();
    try {
      for (SimController controller : world.controllers.running().stream().limit(1).toList()) {
        var _ = controller.cluster().clock().declareRestore();
        timeline.note("declared_restores", "");
      }
    } catch (ClusterStore.StoreException away) {
      timeline.note("declarations_failed", "");
    }
  }

  /** A fault that leaves the nodes alone. */
  Runnable startInControlPlane() {
    return switch (world.random.nextInt(4)) {
      case 0 -> apiOutage();
      case 1 -> flakyApi();
      case 2 -> killControllers();
      default -> expireLease();
    };
  }

  /** The volume's replicas fail one after the other, and the first one returns. */
  Runnable cascade(ModelClaim focus, Runnable meanwhile) {
    Supplier<List<ModelNode>> holders =
        () -> focus.volume.good().map(it -> it.node).filter(it -> it.up).distinct().toList();
    if (holders.get().isEmpty()) {
      return NOTHING;
    }
    Runnable first = stop("cascades", List.of(holders.get().getLast()));
    meanwhile.run();
    timeline.run(Duration.ofMinutes(world.pick(List.of(2, 2, 40))));
    List<ModelNode> rest = holders.get();
    rest.forEach(node -> wipe(node, true));
    timeline.run(Duration.ofHours(1));
    Runnable second = stop("node_outages", rest);
    timeline.run(Duration.ofHours(1));
    return () -> List.of(first, second).forEach(Runnable::run);
  }

  private Runnable stop(String what, List<ModelNode> nodes) {
    timeline.note(what, nodes);
    nodes.forEach(ModelNode::stop);
    return () -> nodes.forEach(ModelNode::start);
  }

  /** The node returns under its name, with blank disks and state. */
  private Runnable wipe(ModelNode node, boolean atOnce) {
    timeline.note("blank_nodes", node);
    node.stop();
    node.wipe();
    if (atOnce) {
      node.start();
    }
    return atOnce ? NOTHING : node::start;
  }

  /** The node pool deletes the machine, and later adds one with another name. */
  private Runnable replace(ModelNode node, String what) {
    timeline.note(what, node);
    world.deleteNode(node);
    return () -> world.addNode(node.zone, node.capacityBytes);
  }

  /** A node with much data is not replaced, so that its replicas may fit nowhere. */
  private Runnable lose(ModelNode node) {
    boolean forGood = node.usedBytes() > node.capacityBytes / 2 && world.nodes.size() > 2;
    Runnable replacement = replace(node, "nodes_lost");
    return forGood ? NOTHING : replacement;
  }

  /** As kubectl drain, followed by a reboot or a replacement if the guard lets it finish. */
  private Runnable drain(ModelNode node) {
    timeline.note("drains", node);
    world.kubernetes.drain(node);
    boolean drained =
        timeline.runUntil(
            Duration.ofMinutes(world.random.nextInt(1, 60)),
            () -> !world.kubernetes.guards.contains(node.id));
    world.kubernetes.evicting.remove(node.id);
    if (drained && world.random.nextBoolean()) {
      return replace(node, "nodes_replaced");
    }
    Runnable boot = drained ? stop("reboots", List.of(node)) : NOTHING;
    return () -> {
      boot.run();
      world.kubernetes.cordoned.remove(node.id);
    };
  }

  private Runnable apiOutage() {
    timeline.note("api_outages", "");
    world.store.down = true;
    return () -> world.store.down = false;
  }

  private Runnable flakyApi() {
    timeline.note("flaky_api", "");
    world.store.failureRate = 0.1;
    return () -> world.store.failureRate = 0;
  }

  private Runnable killControllers() {
    timeline.note("controller_crashes", "");
    if (world.random.nextInt(3) == 0) {
      world.controllers.killAll();
    } else {
      world.controllers.kill(world.random.nextInt(2));
    }
    return world.controllers::startAll;
  }

  private Runnable expireLease() {
    timeline.note("leader_changes", "");
    world.controllers.expireLease();
    return NOTHING;
  }

  /** A scrub finds a block of each replica corrupt, and SMART predicts the disk's failure. */
  private Runnable corrupt(ModelNode node) {
    timeline.note("corruption", node);
    node.disks.add(Disk.State.IN_USE);
    for (ModelReplica replica : node.all()) {
      if (replica.corrupt.size() < 8) {
        replica.corrupt.add(++corruptBlocks);
        node.changed(replica);
      }
    }
    return NOTHING;
  }

  /** One of its disks fails for good. */
  private Runnable loseShards(ModelNode node, Predicate<ModelReplica> certain) {
    timeline.note("failed_disks", node);
    node.disks.add(++failedDisks % 3 == 0 ? Disk.State.LEFT_OUT : Disk.State.FAILED);
    for (ModelReplica replica : node.all()) {
      if (world.random.nextBoolean() || certain.test(replica)) {
        replica.shardMissing = true;
        replica.writes = -1;
        replica.storedBytes /= 2;
        node.changed(replica);
      }
    }
    return NOTHING;
  }
}
