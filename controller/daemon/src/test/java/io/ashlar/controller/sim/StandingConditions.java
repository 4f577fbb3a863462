package io.ashlar.controller.sim;

import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What a real cluster always has. A seed draws some, and keeps them beneath every verb and fault.
 */
final class StandingConditions {
  enum Condition {
    /** A pod that never stops writing. */
    BUSY_NEIGHBOUR,
    /** The applications have written as much as the pools allow. */
    FULL_POOLS,
    LINKED_CLONES,
    /** Every claim has a snapshot that no schedule expires. */
    OLD_SNAPSHOTS,
    /** Node daemons restart while faults and operations are in progress. */
    RESTARTS
  }

  private static final Duration RESTART_INTERVAL_MIN = Duration.ofMinutes(5);
  private static final int RESTARTS_PER_EPISODE = 6;

  private final ModelSite site;
  private final World world;
  private final Timeline timeline;
  private final Users users;
  private final Set<Condition> drawn = EnumSet.noneOf(Condition.class);
  private Optional<VolumeId> clone = Optional.empty();
  private long restartedNanos;
  private int restartsLeft;

  StandingConditions(ClusterRun run, Users users) {
    this.site = run.site;
    this.world = run.world;
    this.timeline = run.timeline;
    this.users = users;
    for (Condition condition : Condition.values()) {
      if (run.preset == Preset.STANDING && world.random.nextInt(3) > 0) {
        drawn.add(condition);
        world.count("standing_" + condition);
      }
    }
  }

  /** Call in a repaired cluster. Restores what the last faults or the users have ended. */
  void establish() {
    if (drawn.isEmpty()) {
      return;
    }
    List<ModelClaim> bound =
        world.claims.stream().filter(it -> it.volume != null && !it.deleted).toList();
    for (Condition condition : drawn) {
      switch (condition) {
        case BUSY_NEIGHBOUR -> bound.stream().limit(1).forEach(it -> it.wantsPod = true);
        case FULL_POOLS -> bound.forEach(it -> it.volume.growthBytes = it.sizeBytes);
        case LINKED_CLONES -> keepFamily();
        case OLD_SNAPSHOTS ->
            bound.stream().filter(it -> it.snapshots.isEmpty()).forEach(users::snapshot);
        case RESTARTS -> {} // only between beginRestarts and endRestarts, so that calm can return
      }
    }
    timeline.runUntilCalm();
  }

  private void keepFamily() {
    if (clone.flatMap(site::find).filter(VolumeRecord::visible).isEmpty()) {
      VolumeId image = site.create("image", ModelSite.GIB, Duration.ZERO);
      var _ = site.write(image);
      site.stopPod(image);
      clone = Optional.of(LinkedClones.cloneOf(site, image).id());
    }
  }

  void beginRestarts() {
    restartsLeft = drawn.contains(Condition.RESTARTS) ? RESTARTS_PER_EPISODE : 0;
  }

  void endRestarts() {
    restartsLeft = 0;
  }

  void everyRound() {
    if (restartsLeft == 0
        || world.loop.since(restartedNanos).compareTo(RESTART_INTERVAL_MIN) < 0
        || world.random.nextInt(4) > 0) {
      return;
    }
    ModelNode node = world.pick(world.nodes.values());
    if (node.up) {
      restartsLeft--;
      restartedNanos = world.loop.now();
      timeline.note("daemon_restarts", node.id);
      node.restartDaemon();
    }
  }
}
