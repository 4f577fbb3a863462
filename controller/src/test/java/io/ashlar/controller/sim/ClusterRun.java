package io.ashlar.controller.sim;

import io.ashlar.controller.SimController;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.store.ClusterStore.Collection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * One seed: months in the life of a cluster, as episodes of overlapping faults with calm between.
 */
final class ClusterRun {
  private static final long POOL_BYTES = 100L << 30;
  private static final int EPISODES = 5;
  private static final List<Duration> FAULT_LENGTHS =
      List.of(
          Duration.ofSeconds(3),
          Duration.ofSeconds(20),
          Duration.ofMinutes(3),
          Duration.ofSeconds(615),
          Duration.ofHours(1),
          Duration.ofDays(2));

  final World world;
  private final Timeline timeline;
  private final HealthChecks health;
  private final RetentionChecks retention;
  private final Users users;
  private final Faults faults;
  private final Operator operator;
  private final int keep;

  /** Empty unless the nodes have several disk classes. */
  private final Optional<ClassChanges> classes;

  ClusterRun(long seed) {
    this(seed, false);
  }

  ClusterRun(long seed, boolean withClasses) {
    world = new World(seed, 2);
    world.interleaving = world.pick(List.of(0, 5, 20));
    keep = world.random.nextInt(1, 4);
    world.kubernetes.reportsEvictions = world.random.nextInt(4) > 0;
    health = new HealthChecks(world);
    retention = new RetentionChecks(world, keep);
    timeline = new Timeline(world, this::checkRound);
    users = new Users(world, timeline, POOL_BYTES / world.pick(List.of(2, 3, 10)));
    faults = new Faults(world, timeline);
    operator = new Operator(world, timeline, retention);
    classes =
        withClasses ? Optional.of(new ClassChanges(world, timeline, POOL_BYTES)) : Optional.empty();
    // The checks of the trash and of node pool upgrades know only the default class.
    users.useTrash = !withClasses;
  }

  private void checkRound() {
    health.check();
    classes.ifPresent(ClassChanges::check);
    retention.check();
    world.trash.checkRound();
  }

  void run() {
    install();
    SimStore.Backup backup = world.store.backup();
    for (int episode = 0; episode < EPISODES; episode++) {
      if (world.random.nextInt(12) == 0) {
        restore(backup);
      } else if (classes.isEmpty() && world.random.nextInt(8) == 0) {
        new PoolUpgrade(world, timeline, faults).run();
      } else {
        disturb();
      }
      converge();
      backup = world.random.nextInt(3) == 0 ? world.store.backup() : backup;
      rest();
    }
    uninstall();
  }

  private void schedule() {
    world.controllers.any().client().schedule(RetentionChecks.SCHEDULE, "0 3 1,15 * *", keep);
  }

  private void install() {
    int zones = world.random.nextInt(1, 4);
    int nodes = world.random.nextInt(classes.isPresent() ? 2 : 3, 7);
    for (int index = 0; index < nodes; index++) {
      world.addNode("zone" + index % zones, POOL_BYTES);
    }
    timeline.run(Duration.ofMinutes(1));
    try {
      schedule();
    } catch (RefusedException levelNotRaised) {
      // With long rounds, the first leader needs more than a minute to raise the feature level.
      timeline.runUntilCalm();
      schedule();
    }
    IntStream.range(0, world.random.nextInt(3, 9)).forEach(_ -> users.create());
    timeline.runUntilCalm();
    classes.ifPresent(it -> world.claims.forEach(it::set));
    if (world.random.nextInt(3) == 0) {
      users.fill();
      timeline.runUntilCalm();
    }
    world.claims.forEach(claim -> claim.wantsPod = world.random.nextBoolean());
    timeline.note("pods_stopped", "");
    timeline.runUntilCalm();
  }

  private void disturb() {
    if (world.claims.isEmpty()) {
      users.create();
      return;
    }
    ModelClaim focus = world.pick(world.claims);
    if (world.random.nextInt(5) == 0) {
      users.deleteSeveral();
    }
    List<Runnable> endings = new ArrayList<>();
    classes.ifPresent(it -> it.begin(focus));
    if (classes.isPresent() && world.random.nextInt(6) == 0) {
      endings.add(classes.get().unplug(focus));
    }
    boolean cascade = world.random.nextInt(8) == 0;
    if (cascade) {
      endings.add(faults.cascade(focus, () -> users.expand(focus)));
    }
    for (int count = cascade ? 0 : world.random.nextInt(1, 4); count > 0; count--) {
      IntStream.range(0, world.random.nextInt(3)).forEach(_ -> users.act());
      endings.add(faults.start(focus));
      timeline.run(world.pick(FAULT_LENGTHS));
    }
    Collections.shuffle(endings, world.random);
    for (Runnable ending : endings) {
      timeline.note("faults_ended", "");
      ending.run();
      timeline.run(world.pick(FAULT_LENGTHS.subList(0, 3)));
    }
  }

  private void restore(SimStore.Backup backup) {
    timeline.note("restored_stores", "");
    world.controllers.killAll();
    world.trash.forgetAll();
    world.store.restore(backup);
    world.controllers.startAll();
    health.forgetLosses();
    world.claims.forEach(retention::forget);
    timeline.runUntil(
        Duration.ofMinutes(5),
        () -> {
          world.claims.forEach(retention::forget);
          return false;
        });
    timeline.note("recoveries", "");
    operator.reconcileClaims();
  }

  private void converge() {
    timeline.runUntilCalm();
    ConvergenceChecks checks = new ConvergenceChecks(world);
    checks.check(world.controllers.any());
    world.trash.checkCalm(world.controllers.any());
    long changes = world.store.changes;
    operator.handleLosses();
    if (world.store.changes != changes) {
      timeline.runUntilCalm();
      checks.check(world.controllers.any());
    }
    world.records().stream().filter(VolumeRecord::visible).forEach(retention::checkBounded);
  }

  /** Nothing moves unless an expired snapshot or volume has freed space. */
  private void rest() {
    Map<String, Long> before = new TreeMap<>(world.counters);
    timeline.run(Duration.ofDays(world.random.nextInt(5, 25)));
    timeline.runUntilCalm();
    Predicate<String> unchanged =
        counter -> Objects.equals(before.get(counter), world.counters.get(counter));
    Violation.require(
        unchanged.test("replicas_created")
            || !unchanged.test("snapshots_expired")
            || !unchanged.test("trash_expired"),
        "replicas move in a calm cluster: %s",
        world.nodes.values());
  }

  /** Once the users have deleted everything, nothing may be left. */
  private void uninstall() {
    timeline.note("uninstalls", "");
    world.controllers.any().client().unschedule(RetentionChecks.SCHEDULE);
    world.trash.claims().forEach(world.trash::purge);
    for (ModelClaim claim : world.claims) {
      claim.deleted = true;
      claim.keepDeleted = Duration.ZERO;
    }
    timeline.runUntilCalm();
    for (Collection collection : List.of(Collection.VOLUMES, Collection.GRAVES)) {
      Violation.require(
          world.store.entries(collection).isEmpty(),
          "records are left: %s",
          world.store.entries(collection).values());
    }
    Violation.require(
        world.store.entries(Collection.NODES).size() == world.nodes.size(),
        "records of deleted nodes are left");
    for (ModelNode node : world.nodes.values()) {
      Violation.require(node.all().isEmpty(), "replicas are left: %s", node.all());
    }
    for (SimController controller : world.controllers.running()) {
      controller.client().findingsByVolume(); // replaces what the last request has cached
      Set<String> leaks = LeakSearch.in(world, controller);
      Violation.require(
          leaks.isEmpty(), "a controller remembers deleted volumes or nodes in %s", leaks);
    }
    world.counters.put("days", world.loop.since(0).toDays());
  }
}
