package io.ashlar.controller.sim;

import io.ashlar.controller.state.Exclusion;
import io.ashlar.controller.state.Exclusion.Stage;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.status.operation.Operation;
import io.ashlar.controller.status.operation.OperationService;
import io.ashlar.model.Member;
import io.ashlar.model.ReplicaState;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Takes an operation of a healthy application to a stage, and holds it there with a slow job or a
 * pod that does not stop. Chance would rarely have a fault or a cancellation meet the short stages.
 */
final class StageDriver {
  private static final Duration LIMIT = Duration.ofMinutes(20);

  /**
   * @param held whether it stays in the stage until {@link #release}
   */
  record Reached(VolumeId volume, boolean held) {}

  private final ModelSite site;
  private final World world;
  private final Timeline timeline;
  private final Application app;
  private final String claim;
  private final ModelWorkloads.Pod pod;
  private final Runnable restoreStore;

  /**
   * @param restoreStore backs the store up, restores it a minute later, and recovers
   */
  StageDriver(ModelSite site, Timeline timeline, Application app, Runnable restoreStore) {
    this.site = site;
    this.world = site.world;
    this.timeline = timeline;
    this.app = app;
    this.restoreStore = restoreStore;
    pod = world.pick(site.workloads.pods);
    claim = pod.claims.getFirst();
  }

  Reached reach(Stage stage) {
    timeline.note("stages_aimed_at", stage);
    boolean held = enter(stage);
    if (held) {
      timeline.run(Duration.ofSeconds(world.random.nextInt(5)));
    }
    Violation.require(!volumesIn(stage).isEmpty(), "an operation leaves the stage %s", stage);
    return new Reached(world.pick(volumesIn(stage)), held);
  }

  private boolean enter(Stage stage) {
    boolean variant = world.random.nextBoolean();
    return switch (stage) {
      case REPAIRING -> throw new IllegalArgumentException("a raw volume has no repair");
      case RESTORING -> slowly(variant ? Verb.RESTORE : Verb.IMPORT, stage);
      case STANDBY_APPLYING -> slowly(Verb.STANDBY, stage);
      case STANDBY -> variant ? start(Verb.STANDBY, stage) : switchOver();
      case DEMOTING -> slowly(stopped(Verb.DEMOTE), stage);
      case DEMOTED -> variant ? start(stopped(Verb.DEMOTE), stage) : switchOver();
      case ROLLBACK_IN_DOUBT -> {
        deferRollback();
        restoreStore.run();
        yield true;
      }
      case REWIND_PREPARING -> {
        pod.hangs = true;
        yield start(variant ? Verb.REWIND : Verb.GROUP_REWIND, stage);
      }
      case REWIND_FINISHING -> slowly(variant ? Verb.UNSAVED_REWIND : Verb.GROUP_REWIND, stage);
      case ROLLING_BACK -> slowly(variant ? stopped(Verb.ROLLBACK) : Verb.GROUP_REWIND, stage);
      case ROLLBACK_QUEUED -> {
        start(stopped(Verb.ROLLBACK), stage);
        yield false;
      }
      case ROLLBACK_DEFERRED -> deferRollback();
      case REPLACE_WAITING -> slowly(Verb.REPLACE_FROM_BACKUP, stage);
      case REPLACING -> {
        pod.hangs = variant;
        start(world.pick(List.of(Verb.REPLACE_FROM_TRASH, Verb.REPLACE_FROM_BACKUP)), stage);
        await("a switch", () -> variant || !site.workloads.bound.containsKey(claim));
        yield variant;
      }
      case MIGRATING -> start(Verb.MIGRATE, stage);
    };
  }

  private Verb stopped(Verb verb) {
    pod.scaleDown();
    return verb;
  }

  private boolean slowly(Verb verb, Stage stage) {
    world.slow.add(World.Work.JOBS);
    return start(verb, stage);
  }

  private boolean start(Verb verb, Stage stage) {
    request(verb);
    await("the stage " + stage, () -> !volumesIn(stage).isEmpty());
    return true;
  }

  private boolean deferRollback() {
    return start(stopped(Verb.KEYLESS_ROLLBACK), Stage.ROLLBACK_DEFERRED);
  }

  /** Ends with a demoted volume, and a standby that is taking over from it. */
  private boolean switchOver() {
    start(stopped(Verb.DEMOTE), Stage.DEMOTED);
    start(Verb.SWITCHOVER, Stage.STANDBY);
    request(Verb.SWITCHOVER);
    return false;
  }

  private void request(Verb verb) {
    Optional<String> refusal = app.start(verb, claim, LIMIT, () -> false);
    Violation.require(refusal.isEmpty(), "%s is refused in a healthy cluster: %s", verb, refusal);
  }

  private void await(String what, BooleanSupplier condition) {
    Violation.require(
        timeline.runUntil(LIMIT, condition),
        "timed out waiting for %s: %s",
        what,
        world.nodes.values());
  }

  List<VolumeId> volumesIn(Stage stage) {
    if (stage == Stage.MIGRATING) {
      return Stream.ofNullable(site.workloads.bound.get(claim))
          .filter(_ -> !site.workloads.migrations.isEmpty())
          .toList();
    }
    return world.records().stream()
        .filter(it -> it.exists() && Exclusion.stagesOf(it).contains(stage))
        .map(VolumeRecord::id)
        .toList();
  }

  void release() {
    timeline.note("stages_released", "");
    world.slow.clear();
    pod.hangs = false;
    pod.wanted = true;
  }

  /** Starts an operation of this kind, cancels it, and requires that it ends. */
  void startAndCancel(Operation.Kind kind) {
    Verb verb = world.pick(Verb.starting(kind));
    switch (kind) {
      case MOVE, REBUILD -> world.slow.add(World.Work.RESYNCS);
      case SNAPSHOT -> world.slow.add(World.Work.SNAPSHOTS);
      case DRILL -> {} // its backup has to finish first
      default -> world.slow.add(World.Work.JOBS);
    }
    if (kind == Operation.Kind.ROLLBACK || kind == Operation.Kind.DEMOTE) {
      pod.scaleDown();
    }
    pod.hangs = kind == Operation.Kind.REPLACE || kind == Operation.Kind.REWIND;
    var _ = app.start(verb, claim, LIMIT, () -> running(kind).isPresent());
    List<Operation> seen = new ArrayList<>();
    await("a " + kind.text(), () -> running(kind).filter(seen::add).isPresent());
    world.slow.add(World.Work.JOBS);
    String id = seen.getFirst().id();
    List<Long> incomplete = incompleteReplicas();
    await("a cancellation", () -> isCancelled(id));
    world.count("cancelled_" + kind);
    app.stopDrills();
    pod.hangs = false;
    // The work stays held, so only the cancellation can end it. A demotion never ends by itself,
    // and its cancellation needs a job that deletes the final backup.
    if (kind == Operation.Kind.DEMOTE) {
      world.slow.clear();
    }
    await(
        "the end of " + id,
        () ->
            kind == Operation.Kind.REBUILD
                ? incompleteReplicas().stream().noneMatch(incomplete::contains)
                : running(kind).filter(it -> it.id().equals(id)).isEmpty());
    release();
    await("the pods", () -> site.workloads.pods.stream().allMatch(it -> it.running));
  }

  private List<Long> incompleteReplicas() {
    return site.record(site.workloads.bound.get(claim)).replicas().stream()
        .filter(it -> it.state() == ReplicaState.SYNCING)
        .map(Member::replica)
        .toList();
  }

  private boolean isCancelled(String id) {
    try {
      Optional<Operation> operation = site.operations().find(id, OperationService.Visibility.ALL);
      // A rollback cannot be reversed once it may have rewritten a block.
      operation.ifPresent(it -> app.cancel(it, it.kind() == Operation.Kind.ROLLBACK));
      return operation.isPresent(); // the other controller's cache may lag
    } catch (RefusedException refused) {
      Violation.require(
          refused.kind() == RefusedException.Kind.IN_PROGRESS,
          "%s cannot be cancelled: %s",
          id,
          refused.getMessage());
      return false;
    }
  }

  private Optional<Operation> running(Operation.Kind kind) {
    return site.operations()
        .all(OperationService.Visibility.ALL)
        .filter(it -> it.kind() == kind && it.isRunning())
        .filter(it -> !it.status().phase().equals("deleting") && app.owns(it))
        .findFirst();
  }
}
