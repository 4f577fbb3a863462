package io.ashlar.controller.sim;

import io.ashlar.control.v1.RegisterReply;
import io.ashlar.controller.sim.ModelPoolClaims.CloudDisk;
import io.ashlar.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * One seed in which the pools are in claims. A node pool replaces every machine, and then one disk
 * does not follow: it is local, its claim is deleted, its zone gets no node, or its node cannot
 * attach it.
 */
final class PoolClaimScenario {
  private static final long POOL_BYTES = 100L << 30;
  private static final Duration LIMIT = Duration.ofMinutes(20);

  /** Any two together, and a forced detach, stay within the grace period of a rebuild. */
  private static final List<Duration> DELAYS =
      List.of(Duration.ZERO, Duration.ofSeconds(40), Duration.ofMinutes(4));

  private final ClusterRun run;
  private final World world;
  private final Timeline timeline;
  private final ModelPoolClaims claims;

  /** New machines under an old name, whose daemons have not opened a pool yet. */
  private final List<ModelNode> starting = new ArrayList<>();

  private boolean lossExpected;

  PoolClaimScenario(ClusterRun run) {
    this.run = run;
    world = run.world;
    timeline = run.timeline;
    claims = new ModelPoolClaims(world);
  }

  void run() {
    install();
    Set<Long> replicas = new HashSet<>(world.replicaIds);
    replaceEveryNode();
    settle();
    if (world.records().stream().allMatch(it -> it.spec().copiesToWrite() == 1)) {
      Violation.require(replicas.containsAll(world.replicaIds), "a replica is copied");
      world.count("copies_spared");
    }
    ModelNode node =
        world.claims.getFirst().volume.good().map(it -> it.node).findAny().orElseThrow();
    switch (world.random.nextInt(4)) {
      case 2 -> assignToAnUnfitNode(node);
      case 0 -> drainWithoutItsDisk(node);
      case 1 -> loseTheZoneOf(node);
      default -> dieDuringAnAdoption(node);
    }
    timeline.runUntilCalm();
  }

  private void install() {
    world.kubernetes.poolClaims = Optional.of(claims);
    world.controllers.killAll();
    world.controllers.startAll();
    run.everyRound(this::afterRound);
    int zones = world.random.nextInt(1, 3);
    int count = zones * world.random.nextInt(2, 4);
    IntStream.range(0, count).forEach(it -> claims.disks.add(new CloudDisk("pool-" + it)));
    claims.disks.forEach(it -> it.encrypted = world.random.nextBoolean());
    ModelNode controlPlane = addNode("zone0");
    claims.tainted.add(controlPlane.id);
    // More nodes than claims, and those of one zone first.
    IntStream.range(0, zones * (count / zones + 1))
        .forEach(it -> addNode("zone" + it / (count / zones + 1)));
    await("the claims get nodes", this::allInUse);
    Violation.require(claims.on(controlPlane).isEmpty(), "a tainted node has a claim");
    Violation.require(
        claims.disks.stream().filter(it -> it.zone.equals("zone0")).count() == count / zones,
        "the claims are not spread over the zones");
    List.copyOf(world.nodes.values()).stream()
        .filter(it -> claims.on(it).isEmpty())
        .forEach(world::deleteNode);
    timeline.runUntilCalm();
    Users users = new Users(world, timeline, POOL_BYTES / 20);
    users.useTrash = false;
    IntStream.range(0, 6).forEach(_ -> users.create());
    world.claims.forEach(it -> it.replicas = Math.min(it.replicas, count - 1));
    world.claims.getFirst().replicas = 0;
    world.claims.forEach(it -> it.wantsPod = true);
    timeline.runUntilCalm();
    world.claims.forEach(it -> it.wantsPod = world.random.nextInt(3) > 0);
    timeline.note("pods_stopped", "");
    timeline.runUntilCalm();
  }

  private ModelNode addNode(String zone) {
    timeline.note("nodes_added", zone);
    return withoutDisks(world.addNode(zone, POOL_BYTES));
  }

  private static ModelNode withoutDisks(ModelNode node) {
    node.adoption.format(0);
    node.adoption.claim("", 0);
    return node;
  }

  private void afterRound() {
    claims.step();
    starting.removeIf(this::hasStarted);
    Violation.require(
        lossExpected || !world.counters.containsKey("VolumeDataLost"),
        "a volume is reported as lost, though its claim has it");
  }

  private boolean hasStarted(ModelNode node) {
    Optional<RegisterReply> reply =
        world.controllers.running().stream().findFirst().flatMap(node::registerBeforeOpening);
    if (reply.isEmpty() || (reply.get().hasClaimedPool() && claims.on(node).isEmpty())) {
      return false;
    }
    if (reply.get().hasClaimedPool()) {
      node.adoption.inherit(reply.get().getClaimedPool());
      world.count("pools_inherited");
    }
    timeline.note("namesakes_started", node);
    node.start();
    return true;
  }

  private boolean allInUse() {
    return starting.isEmpty()
        && claims.disks.stream()
            .allMatch(it -> it.attachedTo != null && it.opener == it.attachedTo);
  }

  /** In short rounds, since a longer one looks like a heartbeat timeout. */
  private void await(String what, BooleanSupplier condition) {
    long startNanos = world.loop.now();
    while (!timeline.runUntil(Duration.ofSeconds(4), condition)) {
      if (world.loop.since(startNanos).compareTo(LIMIT) > 0) {
        throw new Violation("timeout until %s: %s %s", what, claims.labels, findings());
      }
    }
  }

  private void pause(Duration time) {
    long startNanos = world.loop.now();
    await("time has passed", () -> world.loop.since(startNanos).compareTo(time) >= 0);
  }

  private void settle() {
    await("every claim is in use", this::allInUse);
    timeline.runUntilCalm();
    new ConvergenceChecks(world).check(world.controllers.any());
    Violation.require(
        findings().stream().noneMatch(it -> it.startsWith("PoolClaim")), "%s remain", findings());
    for (ModelClaim claim : world.claims) {
      Violation.require(claim.volume.good().findAny().isPresent(), "%s is lost", claim.volume);
    }
  }

  private List<String> findings() {
    return List.copyOf(world.controllers.any().client().findingCodes());
  }

  /** Each drain begins as soon as the previous machine's replacement has booted. */
  private void replaceEveryNode() {
    List<ModelNode> old = new ArrayList<>(world.nodes.values());
    Collections.shuffle(old, world.random);
    if (world.random.nextBoolean()) {
      old.forEach(it -> world.kubernetes.cordoned.add(it.id));
    }
    for (ModelNode node : old) {
      boolean surge = world.random.nextBoolean();
      if (surge) {
        addNode(node.zone);
      }
      drain(node);
      delete(node);
      if (world.random.nextInt(3) == 0) {
        pause(Duration.ofSeconds(world.random.nextInt(15)));
        Runnable ending = run.faults.startInControlPlane();
        pause(Duration.ofSeconds(20));
        timeline.note("faults_ended", "");
        ending.run();
      }
      pause(world.pick(DELAYS));
      if (world.random.nextInt(3) == 0) {
        timeline.note("names_reused", node);
        starting.add(withoutDisks(world.addNamesake(node)));
      } else if (!surge) {
        addNode(node.zone);
      }
    }
  }

  private void drain(ModelNode node) {
    timeline.note("drains", node);
    world.kubernetes.drain(node);
    await("the drain ends", () -> !world.kubernetes.guards.contains(node.id));
    if (world.random.nextBoolean()) {
      node.adoption.shutDown();
    }
  }

  private void delete(ModelNode node) {
    world.exclusively(() -> world.controllers.running().forEach(node::heartbeat));
    timeline.note("nodes_replaced", node);
    node.stop();
    if (world.random.nextBoolean()) {
      pause(Duration.ofSeconds(world.random.nextInt(12)));
    } else {
      pause(Duration.ofSeconds(30));
      Violation.require(
          !claims.follows(node) || claims.on(node).orElseThrow().released,
          "the disk of %s waits for a forced detach",
          node);
    }
    claims.deleteNode(node, world.pick(DELAYS));
    timeline.note("nodes_deleted", node);
  }

  private void drainWithoutItsDisk(ModelNode node) {
    CloudDisk disk = claims.on(node).orElseThrow();
    disk.deleting = world.random.nextBoolean();
    disk.portable = disk.deleting;
    timeline.note(disk.deleting ? "pool_claims_deleted" : "local_pool_claims", node);
    claims.disks.add(new CloudDisk("spare"));
    addNode(node.zone);
    await("the new claim is in use", this::allInUse);
    Violation.require(
        findings().contains("PoolClaimReleased") == disk.deleting, "status has %s", findings());
    Violation.require(
        findings().contains("PoolClaimNotPortable") == !disk.portable, "status has %s", findings());
    drain(node);
    delete(node);
    settle();
  }

  private void loseTheZoneOf(ModelNode node) {
    CloudDisk disk = claims.on(node).orElseThrow();
    List.copyOf(world.nodes.values()).stream()
        .filter(it -> claims.on(it).isEmpty())
        .forEach(world::deleteNode);
    addNode("elsewhere");
    delete(node);
    timeline.runUntilCalm();
    Violation.require(findings().contains("PoolClaimWaiting"), "status has %s", findings());
    Violation.require(
        world.controllers.any().client().findings().stream()
            .flatMap(it -> it.actions().stream())
            .allMatch(it -> it.warning().isEmpty()),
        "status advises giving up data that the claim has");
    if (world.random.nextBoolean()) {
      await("an autoscaler is asked for a node", () -> claims.placeholders.contains(disk.name));
      timeline.note("zones_returned", node.zone);
      disk.unreadable = Duration.ofSeconds(20);
      addNode(node.zone);
      settle();
      Violation.require(claims.placeholders.isEmpty(), "%s remain", claims.placeholders);
      return;
    }
    timeline.note("pool_claims_given_up", disk.name);
    lossExpected = true;
    claims.destroy(disk);
    await("the loss is reported", () -> findings().contains("DataLost"));
  }

  private void assignToAnUnfitNode(ModelNode node) {
    CloudDisk disk = claims.on(node).orElseThrow();
    List.copyOf(world.nodes.values()).stream()
        .filter(it -> claims.on(it).isEmpty())
        .forEach(world::deleteNode);
    NodeId unfit = addNode(node.zone).id;
    claims.unattachable.add(unfit);
    delete(node);
    await(
        "the waiting node is guarded",
        () -> claims.labels.containsKey(unfit) && world.kubernetes.guards.contains(unfit));
    timeline.note("unfit_nodes_assigned", unfit);
    if (world.random.nextBoolean()) {
      claims.computeOnly.add(unfit);
      pause(Duration.ofSeconds(10));
      Violation.require(
          !claims.labels.containsKey(unfit), "a compute-only node keeps %s", disk.name);
    }
    addNode(node.zone);
    settle();
  }

  private void dieDuringAnAdoption(ModelNode node) {
    CloudDisk disk = claims.on(node).orElseThrow();
    addNode(node.zone);
    delete(node);
    await("the disk is attached", () -> disk.attachedTo != null);
    ModelNode adopter = disk.attachedTo;
    pause(Duration.ofSeconds(world.random.nextInt(8)));
    timeline.note("adopters_lost", adopter);
    adopter.stop();
    pause(world.pick(DELAYS));
    claims.deleteNode(adopter, Duration.ZERO);
    addNode(node.zone);
    settle();
  }
}
