package io.ashlar.controller.sim;

import io.ashlar.controller.state.Exclusion;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.status.operation.Operation;
import io.ashlar.model.NodeId;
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
final class RandomScenario {
  private static final long POOL_BYTES = 100L << 30;
  private static final int EPISODES = 5;
  private static final int EPISODES_WITH_VERBS = 2;
  private static final List<Duration> FAULT_LENGTHS =
      List.of(
          Duration.ofSeconds(3),
          Duration.ofSeconds(20),
          Duration.ofMinutes(3),
          Duration.ofSeconds(615),
          Duration.ofHours(1),
          Duration.ofDays(2));

  private final long seed;
  private final ModelSite site;
  private final World world;
  private final Timeline timeline;
  private final HealthChecks health;
  private final HealingChecks healing;
  private final RetentionChecks retention;
  private final Users users;
  private final Faults faults;
  private final Administrator administrator;
  private final int keep;
  private final StandingConditions standing;

  /** Empty unless the nodes have several disk classes. */
  private final Optional<ClassChanges> classes;

  // What this seed draws from. Without verbs it has no applications.
  private final List<Verb> verbs;
  private final List<Fault> kinds;

  private Optional<Application> application = Optional.empty();

  RandomScenario(ClusterRun run) {
    seed = run.seed;
    site = run.site;
    world = run.world;
    boolean all = run.preset == Preset.ALL || run.preset == Preset.STANDING;
    boolean withClasses = run.preset == Preset.CLASSES || (all && world.random.nextInt(5) == 0);
    verbs = all ? subset(Verb.values()) : List.of();
    kinds = all ? subset(Fault.values()) : Fault.PLACEMENT;
    world.featureLevel -= all && world.random.nextInt(5) == 0 ? 1 : 0;
    keep = world.random.nextInt(1, 4);
    world.kubernetes.reportsEvictions = world.random.nextInt(4) > 0;
    health = run.health;
    healing = new HealingChecks(world);
    retention = new RetentionChecks(world, keep);
    timeline = run.timeline;
    run.everyRound(this::checkRound);
    users = new Users(world, timeline, POOL_BYTES / world.pick(List.of(2, 3, 10)));
    users.withMembers = seed % 3 == 0;
    world.kubernetes.controlPlane = seed % 4 == 0 ? Set.of(new NodeId("node1")) : Set.of();
    faults = run.faults;
    administrator = run.administrator;
    administrator.onPromotion = retention::forget;
    classes =
        withClasses ? Optional.of(new ClassChanges(world, timeline, POOL_BYTES)) : Optional.empty();
    // The checks of the trash and of node pool upgrades know only the default class.
    users.useTrash = !withClasses;
    standing = new StandingConditions(run, users);
  }

  private <T> List<T> subset(T[] all) {
    List<T> drawn = new ArrayList<>(List.of(all));
    Collections.shuffle(drawn, world.random);
    return drawn.subList(0, world.random.nextInt(3, all.length + 1));
  }

  private void checkRound() {
    classes.ifPresent(ClassChanges::check);
    standing.everyRound();
    retention.check();
    healing.check();
    application.ifPresent(it -> it.checks.check());
  }

  void run() {
    install();
    if (!verbs.isEmpty()) {
      Coverage.pairsOf(seed).forEach(this::aim);
    }
    SimStore.Backup backup = world.store.backup();
    for (int episode = 0; episode < (verbs.isEmpty() ? EPISODES : EPISODES_WITH_VERBS); episode++) {
      if (!verbs.isEmpty() && episode == 1) {
        operate();
      } else if (world.random.nextInt(12) == 0) {
        faults.backup = backup;
        var _ = faults.restoreStore();
        recover();
      } else if (classes.isEmpty() && world.random.nextInt(8) == 0) {
        new PoolUpgrade(world, timeline, faults).run();
      } else {
        disturb();
      }
      converge();
      backup = world.random.nextInt(3) == 0 ? world.store.backup() : backup;
      rest();
    }
  }

  /** Only the episode that most seeds lack. */
  void upgradeNodePool() {
    install();
    new PoolUpgrade(world, timeline, faults).run();
    converge();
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
      var _ =
          timeline.runUntil(
              Duration.ofHours(12),
              () -> world.controllers.any().cluster().volumes().allowsLevel(3));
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
    standing.beginRestarts();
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
      endings.add(faults.start(world.pick(Fault.PLACEMENT), focus.volume));
      if (world.random.nextInt(4) == 0) {
        users.expand(focus);
      }
      timeline.run(world.pick(FAULT_LENGTHS));
    }
    end(endings);
  }

  private void end(List<Runnable> endings) {
    Collections.shuffle(endings, world.random);
    for (Runnable ending : endings) {
      timeline.note("faults_ended", "");
      ending.run();
      timeline.run(world.pick(FAULT_LENGTHS.subList(0, 3)));
    }
    standing.endRestarts();
  }

  private Application beginApplication() {
    administrator.repair();
    while (faults.schedulable().size() < 3) {
      administrator.addNode();
    }
    standing.establish();
    site.addTarget();
    Application app = new Application(site, timeline);
    application = Optional.of(app);
    backUpStore();
    return app;
  }

  private void backUpStore() {
    faults.backup = world.store.backup();
    timeline.run(Duration.ofMinutes(1)); // a restore is noticed only if the store has aged
  }

  private StageDriver driverOf(Application app) {
    return new StageDriver(
        site,
        timeline,
        app,
        () -> {
          backUpStore();
          var _ = faults.restoreStore();
          recover();
        });
  }

  /** The fault strikes a volume in the stage. Sometimes more verbs and another fault follow. */
  private void aim(Coverage.Pair pair) {
    Application app = beginApplication();
    StageDriver driver = driverOf(app);
    StageDriver.Reached reached = driver.reach(pair.stage());
    if (pair.fault() == Fault.STORE_RESTORE && reached.held() && world.random.nextBoolean()) {
      backUpStore();
    }
    Violation.require(
        driver.volumesIn(pair.stage()).contains(reached.volume()), "%s does not occur", pair);
    world.count(pair.toString());
    List<Runnable> endings = new ArrayList<>();
    endings.add(faults.strike(pair.fault(), site.record(reached.volume())));
    if (pair.fault() == Fault.STORE_RESTORE) {
      driver.release();
      recover();
    } else {
      timeline.run(Duration.ofSeconds(world.pick(List.of(0, 3, 20))));
      driver.release();
      timeline.run(world.pick(FAULT_LENGTHS.subList(0, 4)));
    }
    overlap(app, world.random.nextInt(2), endings);
  }

  /** After one cancellation in a healthy cluster, verbs and faults overlap at random. */
  private void operate() {
    Application app = beginApplication();
    Operation.Kind cancelled = Coverage.kindToCancel(seed);
    if (cancelled == Operation.Kind.MOVE) {
      administrator.addNode(); // no replica follows its pod into a pool that is three quarters full
      timeline.runUntilCalm(); // a node takes part in one move at a time
    }
    driverOf(app).startAndCancel(cancelled);
    if (world.pick(kinds) == Fault.STORE_RESTORE) {
      startVerbs(app);
      var _ = faults.start(Fault.STORE_RESTORE, app.focus());
      recover();
    } else if (world.random.nextBoolean()) {
      app.loseNodeOfOperation(faults);
    }
    overlap(app, world.random.nextInt(1, 4), new ArrayList<>());
  }

  /** Then the faults end, and the advice has to repair everything. */
  private void overlap(Application app, int faultCount, List<Runnable> endings) {
    standing.beginRestarts();
    for (int count = faultCount; count > 0; count--) {
      startVerbs(app);
      // Most ways out are needed only when a node is lost.
      Fault fault =
          world.pick(
              world.random.nextInt(3) == 0 ? List.of(Fault.NODE_OUTAGE, Fault.NODE_DEATH) : kinds);
      if (fault != Fault.STORE_RESTORE) {
        endings.add(faults.start(fault, app.focus()));
      }
      timeline.run(world.pick(FAULT_LENGTHS.subList(0, 4)));
    }
    if (faultCount > 0) {
      startVerbs(app);
    }
    end(endings);
    timeline.run(Duration.ofMinutes(1));
    app.withdraw(administrator);
    administrator.repair();
    timeline.run(Duration.ofMinutes(15));
    administrator.repair();
    app.checks.checkEnded();
    application = Optional.empty();
    app.remove(administrator);
  }

  /** Returns within seconds, so that the next fault meets the operations. */
  private void startVerbs(Application app) {
    for (int count = world.random.nextInt(1, 4); count > 0; count--) {
      app.start(world.pick(count == 1 && world.random.nextBoolean() ? Verb.HOLDING : verbs));
    }
    Exclusion.Stage stage =
        world.pick(List.of(Exclusion.Stage.ROLLING_BACK, world.pick(Coverage.STAGES)));
    timeline.runUntil(
        Duration.ofSeconds(world.random.nextInt(20)), () -> site.stages().contains(stage));
  }

  private void recover() {
    site.workloads.recovering = true;
    health.forgetLosses();
    world.claims.forEach(retention::suspend);
    timeline.runUntil(
        Duration.ofMinutes(5),
        () -> {
          world.claims.forEach(retention::suspend);
          return false;
        });
    timeline.note("recoveries", "");
    administrator.reconcileClaims(it -> application.isPresent() && Application.owns(it));
    site.workloads.recovering = false;
  }

  /** After a restored store, the status announces for a day what a schedule will delete. */
  private void checkBounded(VolumeRecord volume) {
    if (!retention.isBounded(site.record(volume.id()))
        && site.get(() -> site.client().findingCodes()).contains("RetentionReduced")) {
      timeline.run(Duration.ofHours(25));
      timeline.runUntilCalm();
    }
    VolumeRecord now = site.record(volume.id());
    Violation.require(retention.isBounded(now), "scheduled snapshots pile up: %s", now.snapshots());
  }

  private void converge() {
    timeline.runUntilCalm();
    administrator.resumeExpiry();
    ConvergenceChecks checks = new ConvergenceChecks(world);
    checks.check(world.controllers.any());
    world.trash.checkCalm(world.controllers.any());
    long changes = world.store.changes;
    administrator.handleLosses();
    if (world.store.changes != changes) {
      timeline.runUntilCalm();
      checks.check(world.controllers.any());
    }
    world.records().stream().filter(VolumeRecord::visible).forEach(this::checkBounded);
    world.records().stream()
        .filter(world.controllers.any().cluster()::isVerified)
        .forEach(retention::checkRecovered);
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
}
