package io.ashlar.controller.sim;

import io.ashlar.controller.metadata.ClusterStore;
import io.ashlar.controller.node.AdoptionService;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.status.Action;
import io.ashlar.model.DiskClass;
import io.ashlar.model.Member;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * One seed in which nodes are replaced and their disks move. The new node first gets a part of the
 * disks or outdated copies, and something crashes at a drawn step of the adoption.
 */
final class AdoptionScenario {
  private static final long POOL_BYTES = 100L << 30;
  private static final int EPISODES = 4;
  private static final Duration LIMIT = Duration.ofMinutes(8);

  /** More than an adoption of the scenario's volumes has. */
  private static final int STEPS = 14;

  private enum Crash {
    NONE,
    CONTROLLERS,
    LEADER,
    STORE,
    ADOPTER,
    /** For so long that the adoption is abandoned. */
    ADOPTER_FOR_LONG
  }

  private final ClusterRun run;
  private final World world;
  private final Timeline timeline;
  private final Users users;
  private int stepsUntilCrash;
  private boolean killsControllers;
  private Runnable crash = () -> {};
  private Runnable recovery = () -> {};
  private Duration outage = Duration.ZERO;

  AdoptionScenario(ClusterRun run) {
    this.run = run;
    world = run.world;
    timeline = run.timeline;
    users = new Users(world, timeline, POOL_BYTES / 20);
    users.useTrash = false;
  }

  void run() {
    Runnable before = world.store.beforeWrite;
    world.store.beforeWrite =
        () -> {
          before.run();
          if (isAdopting()) {
            step();
          }
        };
    IntStream.range(0, world.random.nextInt(2, 5))
        .forEach(
            _ -> world.addNode("zone", POOL_BYTES).adoption.format(world.random.nextInt(1, 4)));
    timeline.run(Duration.ofMinutes(1));
    timeline.runUntilCalm();
    IntStream.range(0, 6).forEach(_ -> users.create());
    world.claims.forEach(it -> it.replicas = Math.min(it.replicas, world.nodes.size() - 1));
    world.claims.getFirst().replicas = 0; // only an adoption can save this volume
    for (int episode = 0; episode < EPISODES; episode++) {
      timeline.runUntilCalm();
      world.claims.forEach(claim -> claim.wantsPod = world.random.nextInt(3) > 0);
      timeline.note("pods_stopped", "");
      timeline.runUntilCalm();
      replace(
          world.pick(
              world.nodes.values().stream().filter(it -> it.adoption.has(pool(it))).toList()));
      timeline.runUntilCalm();
      new ConvergenceChecks(world).check(world.controllers.any());
      world.claims.forEach(this::requireIntact);
    }
    world.store.beforeWrite = before;
  }

  private static ModelPool pool(ModelNode node) {
    return node.pools.get(DiskClass.DEFAULT);
  }

  private boolean isAdopting() {
    return world.store.entries(ClusterStore.Collection.NODES).values().stream()
        .anyMatch(it -> it.value().contains("\"adoption\""));
  }

  private void step() {
    if (--stepsUntilCrash == 0) {
      crash.run();
    }
  }

  private void requireIntact(ModelClaim claim) {
    Set<String> findings =
        world
            .controllers
            .any()
            .client()
            .findingsByVolume()
            .getOrDefault(claim.volume.id.value(), Set.of());
    Violation.require(
        claim.volume.good().findAny().isPresent() && !findings.contains("DataLost"),
        "an adoption has lost a volume: %s %s",
        claim.volume,
        findings);
  }

  private void replace(ModelNode old) {
    ModelNode next = world.addNode(old.zone, POOL_BYTES);
    next.adoption.format(0);
    List<ModelAdoption.Disk> outdated =
        old.adoption.own.stream().map(ModelAdoption.Disk::copy).toList();
    List<ModelReplica> outdatedContent =
        old.all().stream().map(it -> ModelAdoption.copy(it, next)).toList();
    SimStore.Backup backup = world.store.backup();
    runInShortRounds(Duration.ofSeconds(world.random.nextInt(5, 30)));
    boolean crashed = world.random.nextBoolean();
    if (!crashed) {
      old.adoption.shutDown();
    }
    // What was written after the last heartbeat leaves no evidence, so a copy must not be from
    // then.
    world.exclusively(() -> world.controllers.running().forEach(old::heartbeat));
    timeline.note("machines_lost", old);
    old.stop();
    boolean deleted = world.random.nextBoolean() && !old.all().isEmpty();
    boolean returns = !deleted && world.random.nextBoolean();
    Set<Long> known = new HashSet<>(world.replicaIds);
    runInShortRounds(Duration.ofSeconds(10));
    deleteAClaimOf(old);

    if (outdated.getFirst().lsn < old.adoption.own.getFirst().lsn && world.random.nextBoolean()) {
      timeline.note("outdated_copies", next);
      requireRefusal(old, next, outdated, outdatedContent);
    }
    if (old.adoption.own.size() > 1 && world.random.nextBoolean()) {
      timeline.note("partial_sets", next);
      requireRefusal(old, next, old.adoption.own.subList(1, old.adoption.own.size()), old.all());
    }

    next.adoption.attach(old.adoption.own.stream().map(ModelAdoption.Disk::copy).toList());
    next.adoption.content = old.all();
    next.adoption.originals = !returns;
    next.adoption.afterStep = this::step;
    arm(world.pick(List.of(Crash.values())), next);
    if (deleted) {
      timeline.note("nodes_deleted", old);
      removeFromKubernetes(old);
    } else {
      awaitAdvice(old, next, crashed);
    }
    awaitAdoption(old, next, /* automatic= */ deleted);
    requirePodsMoved(old);
    if (returns) {
      requireStopped(old);
    }
    if (!deleted && world.claims.stream().noneMatch(it -> it.replicas > 0 && needsAll(it))) {
      Violation.require(
          known.containsAll(world.replicaIds), "a replica is rebuilt in spite of the adoption");
      world.count("rebuilds_spared");
    }
    old.wipe();
    removeFromKubernetes(old);
    if (world.random.nextInt(4) == 0) {
      restoreStore(backup);
    }
  }

  /** Writes wait while a replica is away, which starts its rebuild at once. */
  private boolean needsAll(ModelClaim claim) {
    return world.record(claim.name).orElseThrow().spec().copiesToWrite() > claim.replicas;
  }

  /** Its replica on the old node leaves a tombstone, which has to follow the disks. */
  private void deleteAClaimOf(ModelNode old) {
    world.claims.stream()
        .filter(it -> !it.wantsPod && !old.of(it.volume.id).isEmpty() && world.claims.size() > 3)
        .filter(it -> old.all().size() > 1)
        .findFirst()
        .ifPresent(it -> {
          timeline.note("user_deletes", it.name);
          it.deleted = true;
        });
  }

  private void removeFromKubernetes(ModelNode node) {
    world.nodes.remove(node.id);
    world.deletedNodes.add(node.id);
    world.kubernetes.quarantined.remove(node.id);
    world.claims.stream().filter(it -> it.podNode == node).forEach(it -> it.podNode = null);
  }

  /** A longer round looks like a heartbeat timeout. */
  private void runInShortRounds(Duration time) {
    LongStream.range(0, time.toSeconds() / 2).forEach(_ -> timeline.run(Duration.ofSeconds(2)));
  }

  private void requireRefusal(
      ModelNode old, ModelNode next, List<ModelAdoption.Disk> disks, List<ModelReplica> content) {
    next.adoption.attach(disks);
    next.adoption.content = content;
    runInShortRounds(Duration.ofSeconds(4));
    Optional<RefusedException> refused = command(old, next);
    Violation.require(
        refused.filter(it -> it.kind() == RefusedException.Kind.WRONG_STATE).isPresent(),
        "incomplete or outdated disks are not refused: %s",
        refused);
    runInShortRounds(Duration.ofSeconds(4));
    Violation.require(
        world.controllers.any().client().findingCodes().contains("DisksNotAdoptable"),
        "no finding explains the refusal");
  }

  private Optional<RefusedException> command(ModelNode old, ModelNode next) {
    try {
      var _ = new AdoptionService(world.controllers.any().cluster()).adopt(old.id, next.id);
      return Optional.empty();
    } catch (RefusedException refused) {
      return Optional.of(refused);
    } catch (ClusterStore.StoreException failed) {
      return Optional.of(new RefusedException(RefusedException.Kind.UNREACHABLE, "%s", failed));
    }
  }

  private void awaitAdvice(ModelNode old, ModelNode next, boolean crashed) {
    runInShortRounds(Duration.ofSeconds(4));
    List<Action> actions =
        world.controllers.any().client().findings().stream()
            .flatMap(it -> it.actions().stream())
            .toList();
    String wanted = "ashlar node adopt %s --on %s".formatted(old.id, next.id);
    Violation.require(
        actions.stream().anyMatch(it -> it.command().equals(wanted)),
        "status does not advise '%s'",
        wanted);
    Violation.require(
        actions.stream().allMatch(it -> it.warning().isEmpty()),
        "status advises giving up data that the disks have: %s",
        actions);
    requireCopyWarning(old, crashed);
  }

  /** After a crash, status names the volumes for which a late copy would lose writes. */
  private void requireCopyWarning(ModelNode old, boolean crashed) {
    Set<String> exposed =
        world.records().stream()
            .filter(it -> crashed && it.exists() && !it.membership().inSync().isEmpty())
            .filter(it ->
                it.membership().members().stream()
                    .filter(Member::inSync)
                    .allMatch(member -> member.node().equals(old.id)))
            .map(it -> it.id().value())
            .collect(Collectors.toSet());
    Set<String> named =
        world.controllers.any().client().findings().stream()
            .filter(it -> it.code().equals("DisksAdoptable"))
            .flatMap(it -> it.volumes().stream())
            .map(it -> it.id())
            .collect(Collectors.toSet());
    Violation.require(named.equals(exposed), "status warns of %s instead of %s", named, exposed);
    exposed.forEach(_ -> world.count("copy_warnings"));
  }

  private void arm(Crash kind, ModelNode next) {
    int step = world.random.nextInt(1, world.random.nextBoolean() ? 5 : STEPS);
    stepsUntilCrash = step;
    crash =
        () -> {
          timeline.note("crashes_" + kind, step);
          world.count("crashes_at_step_" + step);
          outage =
              Duration.ofSeconds(kind == Crash.ADOPTER_FOR_LONG ? 90 : world.random.nextInt(2, 20));
          switch (kind) {
            case NONE -> {}
            case LEADER -> world.controllers.expireLease();
            case CONTROLLERS, STORE -> {
              // The write fails, so a controller that dies takes no further step.
              world.store.down = true;
              killsControllers = kind == Crash.CONTROLLERS;
              recovery = () -> world.store.down = false;
            }
            case ADOPTER, ADOPTER_FOR_LONG -> {
              next.stop();
              recovery = next::start;
            }
          }
        };
  }

  private void awaitAdoption(ModelNode old, ModelNode next, boolean automatic) {
    long startNanos = world.loop.now();
    Optional<RefusedException> last = Optional.empty();
    while (world.store.entries(ClusterStore.Collection.NODES).containsKey(old.id.value())
        || outage.isPositive()) {
      Violation.require(
          world.loop.since(startNanos).compareTo(LIMIT) < 0, "the adoption does not end: %s", last);
      last = automatic ? last : command(old, next);
      timeline.run(Duration.ofSeconds(1));
      if (outage.isPositive()) {
        Duration length = outage;
        outage = Duration.ZERO;
        if (killsControllers) {
          world.controllers.killAll();
        }
        runInShortRounds(length);
        recovery.run();
        world.controllers.startAll();
        recovery = () -> {};
        killsControllers = false;
      }
    }
    stepsUntilCrash = 0;
    runInShortRounds(Duration.ofSeconds(20));
    if (automatic
        && world.records().stream().allMatch(it -> it.membership().memberOn(next.id).isEmpty())) {
      // The rebuilds were faster, so the old node may have been forgotten without an adoption, even
      // if the adopter had opened the disks before it went down.
      world.count("adoptions_overtaken");
      next.adoption.attach(List.of());
      next.adoption.format(next.adoption.own.isEmpty() ? 1 : 0);
      return;
    }
    Violation.require(command(old, next).isEmpty(), "a repeated command fails");
    world.count(automatic ? "automatic_adoptions" : "ordered_adoptions");
  }

  /** Pod failover must not depend on the deletion of the old Node. */
  private void requirePodsMoved(ModelNode old) {
    for (int round = 0; world.claims.stream().anyMatch(it -> it.podNode == old); round++) {
      Violation.require(round < 45, "a pod stays on node %s, whose disks were adopted", old.id);
      timeline.run(Duration.ofSeconds(2));
    }
  }

  /** The new node has current copies, and the old machine starts again with the originals. */
  private void requireStopped(ModelNode old) {
    timeline.note("old_nodes_returned", old);
    int replicas = old.all().size();
    old.start();
    runInShortRounds(Duration.ofMinutes(1));
    Violation.require(!old.up, "node %s runs with disks that were adopted", old.id);
    Violation.require(old.all().size() == replicas, "the returned node's disks are wiped");
  }

  /** The restored records name the old node. */
  private void restoreStore(SimStore.Backup backup) {
    timeline.runUntilCalm();
    run.faults.backup = backup;
    var _ = run.faults.restoreStore();
    run.health.forgetLosses();
    timeline.run(Duration.ofMinutes(5));
    run.administrator.reconcileClaims(_ -> false);
  }
}
