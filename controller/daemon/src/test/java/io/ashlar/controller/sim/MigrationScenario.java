package io.ashlar.controller.sim;

import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Membership;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** A virtual machine migrates between nodes, while one of the two or the API fails. */
final class MigrationScenario {
  private static final long POOL_BYTES = 100L << 30;
  private static final int EPISODES = 6;

  /** Shorter than it takes to give a node up, which would end any stall. */
  private static final int STALL_SECONDS_MAX = 45;

  private final World world;
  private final Timeline timeline;
  private final ModelClaim claim;
  private ModelLauncher running;

  MigrationScenario(ClusterRun run) {
    world = run.world;
    timeline = run.timeline;
    run.everyRound(() -> List.copyOf(world.kubernetes.launchers).forEach(ModelLauncher::step));
    claim = new ModelClaim(world, "disk", POOL_BYTES / 20, world.random.nextInt(1, 3), "soft");
  }

  void run() {
    IntStream.range(0, world.random.nextInt(3, 6)).forEach(_ -> world.addNode("zone", POOL_BYTES));
    timeline.run(Duration.ofMinutes(1));
    world.claims.add(claim);
    await("the volume exists", 60, () -> claim.volume != null);
    timeline.runUntilCalm();
    world
        .controllers
        .any()
        .client()
        .set(claim.volume.id, Map.of("ashlar.io/automatic-data-locality", "true"));
    running = launch(world.pick(world.nodes.values()));
    for (int episode = 0; episode < EPISODES; episode++) {
      awaitWrites();
      migrate();
      awaitWrites();
      world.nodes.values().stream().filter(it -> !it.up).forEach(ModelNode::start);
      await("only the running pod is left", 120, () -> world.kubernetes.launchers.size() == 1);
      timeline.runUntilCalm();
      Membership now = record().membership();
      Violation.require(
          now.attachedNodes().equals(List.of(running.node.id))
              && now.inSyncNodes() == claim.replicas + 1,
          "not settled after a migration: %s",
          now);
    }
    timeline.run(Duration.ofDays(1));
    timeline.runUntilCalm();
    Violation.require(
        record().membership().memberOn(running.node.id).isPresent(),
        "no replica has followed the machine to %s",
        running.node);
    running.wanted = false;
    await("the machine has stopped", 60, running::isGone);
  }

  private VolumeRecord record() {
    return world.record(claim.name).orElseThrow();
  }

  private ModelLauncher launch(ModelNode node) {
    ModelLauncher launcher = new ModelLauncher(world, claim, node);
    await("the volume is published", 60, launcher::isPublished);
    // No node has opened it yet if this is the first.
    Violation.require(!deletes(), "a published volume is deleted");
    return launcher;
  }

  private boolean deletes() {
    try {
      world.controllers.any().client().delete(claim.volume.id);
      return true;
    } catch (RefusedException inUse) {
      return false;
    }
  }

  private void migrate() {
    ModelLauncher source = running;
    ModelLauncher target =
        launch(world.pick(world.nodes.values().stream().filter(it -> it != source.node).toList()));
    seconds(world.random.nextInt(10));
    running = target;
    switch (world.random.nextInt(6)) {
      case 0 -> {
        timeline.note("migrations", target.node);
        source.wanted = false;
      }
      case 1 -> {
        timeline.note("migrations_failed", target.node);
        running = source;
        target.wanted = false;
      }
      case 2 -> {
        timeline.note("sources_lost", source.node);
        lose(source);
      }
      case 3 -> {
        timeline.note("targets_lost", target.node);
        running = source;
        lose(target);
      }
      case 4 -> {
        timeline.note("coordinators_vanished", source.node);
        source.staged = false;
        source.node.coordinators.remove(claim.volume.id);
        awaitWrites();
        source.wanted = false;
      }
      default -> {
        timeline.note("api_outages", "");
        source.wanted = false;
        world.store.down = true;
        seconds(world.random.nextInt(1, 20));
        world.store.down = false;
      }
    }
  }

  /** Either Kubernetes notices and the pod fails over, or only the daemon is gone for now. */
  private void lose(ModelLauncher launcher) {
    launcher.node.stop();
    boolean failsOver = world.random.nextBoolean();
    world.kubernetes.hidden.addAll(failsOver ? Set.of() : Set.of(launcher.node.id));
    awaitWrites();
    if (failsOver) {
      await("the lost pod has failed over", 120, launcher::isGone);
    }
    world.kubernetes.hidden.clear();
    launcher.wanted = false;
  }

  private void awaitWrites() {
    long before = claim.volume.writes;
    await("the machine writes", STALL_SECONDS_MAX, () -> claim.volume.writes > before + 2);
  }

  private void await(String what, int secondsMax, BooleanSupplier condition) {
    for (int second = 0; !condition.getAsBoolean(); second++) {
      Violation.require(
          second < secondsMax,
          "not within %s s: %s; %s",
          secondsMax,
          what,
          world.record(claim.name));
      seconds(1);
    }
  }

  private void seconds(int count) {
    IntStream.range(0, count).forEach(_ -> timeline.run(Duration.ofSeconds(1)));
  }
}
