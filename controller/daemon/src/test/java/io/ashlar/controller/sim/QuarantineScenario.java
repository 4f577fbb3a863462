package io.ashlar.controller.sim;

import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.DiskClass;
import io.ashlar.model.VolumeId;
import io.ashlar.quarantine.Culprit;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * One volume's coordinator or replicas throw whenever they run, while users act and other faults
 * strike. The bug must not spread, cost data or stop another volume, and a retry must repair it.
 */
final class QuarantineScenario {
  private static final long POOL_BYTES = 100L << 30;
  private static final List<Fault> FAULTS =
      List.of(Fault.NODE_OUTAGE, Fault.CONTROLLER_CRASH, Fault.LEADER_CHANGE, Fault.FLAKY_API);

  private final ClusterRun run;
  private final World world;
  private final Timeline timeline;
  private final Set<ModelNode> buggy = new HashSet<>();
  private final Set<ModelNode> crashed = new HashSet<>();
  private Truth victim;
  private Culprit culprit;

  QuarantineScenario(ClusterRun run) {
    this.run = run;
    this.world = run.world;
    this.timeline = run.timeline;
  }

  void run() {
    for (int index = 0; index < 6; index++) {
      world.addNode("zone" + index % 2, POOL_BYTES);
    }
    timeline.runUntilCalm();
    Users users = new Users(world, timeline, POOL_BYTES / 10);
    for (int count = 0; count < 4; count++) {
      users.create();
    }
    timeline.runUntilCalm();
    run.everyRound(this::crashNodes);
    for (Culprit.Kind kind : List.of(Culprit.Kind.REPLICA, Culprit.Kind.COORDINATOR)) {
      episode(world.pick(world.claims), kind, users);
    }
    quarantineSourceOfClone();
    quarantineDisk();
  }

  /** A linked clone waits with its source, and says so. */
  private void quarantineSourceOfClone() {
    ModelSite site = run.site;
    VolumeId source = site.create("image", ModelSite.GIB, Duration.ZERO);
    var _ = site.write(source);
    VolumeRecord clone = LinkedClones.cloneOf(site, source, 0);
    timeline.runUntilCalm();
    ModelNode node = world.truth(clone.id()).replicas.getFirst().node;
    quarantine(node, Culprit.replica(source));
    timeline.run(Duration.ofMinutes(1));
    String state =
        world.controllers.any().cluster().health().of(site.record(clone.id())).stateText();
    Violation.require(
        state.equals("Quarantined") && site.reports("VolumeQuarantined", clone.id()),
        "the clone of a quarantined replica is %s",
        state);
    retry(node);
    site.delete(clone.id());
    site.delete(source);
    timeline.runUntilCalm();
  }

  /** It has one finding, its replicas get the grace period, and a retry records no loss. */
  private void quarantineDisk() {
    ModelNode node = world.pick(world.pick(world.claims).volume.replicas).node;
    boolean blocksWrites =
        world.records().stream()
            .anyMatch(it ->
                it.membership().memberOn(node.id).isPresent()
                    && it.spec().copiesToWrite() == it.spec().copies()
                    && it.spec().copies() > 1);
    Map<String, Long> before = new TreeMap<>(world.counters);
    ModelPool pool = node.pools.get(DiskClass.DEFAULT);
    pool.unplugged = true;
    quarantine(node, Culprit.disk(DiskClass.DEFAULT, 1));
    timeline.run(Duration.ofMinutes(3));
    Set<String> codes = world.controllers.any().client().findingCodes();
    Violation.require(
        codes.contains("RepeatedCrash")
            && Collections.disjoint(
                codes, Set.of("PoolFailed", "DiskMissing", "DataLost", "VolumeUnavailable")),
        "a quarantined disk has the findings %s",
        codes);
    pool.unplugged = false;
    retry(node);
    Violation.require(
        Objects.equals(before.get("VolumeDataLost"), world.counters.get("VolumeDataLost")),
        "a retry records a loss");
    Violation.require(
        blocksWrites
            || Objects.equals(
                before.get("replicas_created"), world.counters.get("replicas_created")),
        "the replicas of a quarantined disk are rebuilt within the grace period");
    new ConvergenceChecks(world).check(world.controllers.any());
  }

  private void quarantine(ModelNode node, Culprit part) {
    timeline.note("parts_quarantined", node.id + " " + part);
    while (!node.crashes.isQuarantined(part)) {
      node.crashes =
          node.crashes.after(part, new IllegalStateException(), world.loop.epochMillis());
    }
    node.restartDaemon();
  }

  private void retry(ModelNode node) {
    timeline.note("retries", node.id);
    node.crashes = node.crashes.retried(world.loop.epochMillis());
    node.restartDaemon();
    timeline.runUntilCalm();
  }

  private void episode(ModelClaim claim, Culprit.Kind kind, Users users) {
    victim = claim.volume;
    culprit = new Culprit(kind, victim.id.value());
    boolean local = kind == Culprit.Kind.REPLICA && world.random.nextBoolean();
    List<ModelReplica> before = List.copyOf(victim.replicas);
    buggy.addAll(local ? List.of(world.pick(before).node) : world.nodes.values());
    timeline.note("injected_bugs", culprit);
    timeline.run(Duration.ofMinutes(1));
    if (kind == Culprit.Kind.COORDINATOR) {
      claim.podNode = null; // the pod is rescheduled
    } else {
      users.expand(claim);
    }
    timeline.run(Duration.ofMinutes(30));
    Violation.require(
        crashed.size() <= (kind == Culprit.Kind.COORDINATOR ? 1 : before.size() + 1),
        "the bug spreads to %s",
        crashed);
    if (local && before.size() > 1) {
      Violation.require(
          victim.good().filter(it -> !it.isQuarantined()).count() >= before.size(),
          "a quarantined replica is not rebuilt: %s",
          victim);
      world.count("quarantines_rebuilt");
    }
    checkFindings(claim);

    Runnable ending = run.faults.start(world.pick(FAULTS), victim);
    timeline.run(Duration.ofSeconds(world.pick(List.of(20, 700))));
    ending.run();
    timeline.run(Duration.ofMinutes(2));

    timeline.note("retries", crashed);
    buggy.clear();
    for (ModelNode node : world.nodes.values()) {
      if (crashed.remove(node)) {
        node.crashes = node.crashes.retried(world.loop.epochMillis());
        node.restartDaemon();
      }
    }
    timeline.runUntilCalm();
    Violation.require(victim.good().findAny().isPresent(), "data is lost: %s", victim);
    new ConvergenceChecks(world).check(world.controllers.any());
  }

  private void checkFindings(ModelClaim claim) {
    var findings = world.controllers.any().client().findingsByVolume();
    Set<String> codes = findings.getOrDefault(victim.id.value(), Set.of());
    Violation.require(
        codes.contains("RepeatedCrash") && !codes.contains("DataLost"),
        "the findings are %s",
        codes);
    for (ModelClaim other : world.claims) {
      ModelCoordinator coordinator =
          other == claim ? null : other.podNode.coordinators.get(other.volume.id);
      Violation.require(
          other == claim || (coordinator != null && coordinator.isServing()),
          "another volume does not serve: %s",
          other.volume);
    }
  }

  private void crashNodes() {
    for (ModelNode node : world.nodes.values()) {
      if (buggy.contains(node) && node.up && runsCulprit(node)) {
        timeline.note("daemon_crashes", node.id);
        crashed.add(node);
        node.crashes =
            node.crashes.after(culprit, new IllegalStateException(), world.loop.epochMillis());
        node.restartDaemon();
      }
    }
  }

  private boolean runsCulprit(ModelNode node) {
    if (culprit.kind() == Culprit.Kind.COORDINATOR) {
      return node.coordinators.containsKey(victim.id);
    }
    return node.of(victim.id).stream().anyMatch(it -> !it.isQuarantined());
  }
}
