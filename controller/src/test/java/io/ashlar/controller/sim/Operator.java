package io.ashlar.controller.sim;

import io.ashlar.controller.internal.health.VolumeHealth;
import io.ashlar.controller.reconcile.Cluster;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Does what the findings and the guides advise, once a fault has ended. */
final class Operator {
  private final World world;
  private final Timeline timeline;
  private final RetentionChecks retention;

  Operator(World world, Timeline timeline, RetentionChecks retention) {
    this.world = world;
    this.timeline = timeline;
    this.retention = retention;
  }

  private SimClient client() {
    return world.controllers.any().client();
  }

  /** Promotes an outdated replica where the status offers one, and gives the other volumes up. */
  void handleLosses() {
    for (ModelClaim claim : world.trash.damaged(world.controllers.any())) {
      timeline.note("volumes_given_up", claim.name);
      world.trash.forget(claim);
      forceDelete(claim.volume.id);
    }
    for (ModelClaim claim : List.copyOf(world.claims)) {
      VolumeRecord record = world.record(claim.name).orElseThrow();
      Cluster cluster = world.controllers.any().cluster();
      VolumeHealth health = cluster.health().assess(record);
      if (!cluster.isSure(record)
          || (!health.loss().replicas().isEmpty() && health.promotable().isEmpty())) {
        timeline.note("volumes_given_up", claim.name);
        claim.volume.wanted = false;
        world.claims.remove(claim);
        forceDelete(claim.volume.id);
      } else if (!health.loss().replicas().isEmpty()) {
        promote(claim, health.promotable().orElseThrow());
      } else if (health.loss().hasLostBlocks() && !health.loss().acknowledged()) {
        timeline.note("losses_acknowledged", claim.name);
        client().acknowledgeLoss(claim.volume.id);
      }
    }
  }

  private void promote(ModelClaim claim, NodeId node) {
    timeline.note("promotions", claim.name + " " + node);
    boolean wantsPod = claim.wantsPod;
    claim.wantsPod = false;
    timeline.run(Duration.ofMinutes(1));
    try {
      client().promote(claim.volume.id, node);
    } catch (RefusedException refused) {
      throw new Violation(
          "the promotion that the status offers is refused: %s", refused.getMessage());
    }
    Member chosen =
        world.record(claim.name).orElseThrow().membership().memberOn(node).orElseThrow();
    ModelReplica promoted = world.nodes.get(node).find(claim.volume.id, chosen).orElseThrow();
    claim.volume.writes = promoted.writes;
    claim.volume.replicas.stream()
        .filter(it -> it != promoted && it.writes >= claim.volume.writes)
        .forEach(it -> it.writes = -1);
    retention.forget(claim);
    claim.wantsPod = wantsPod;
    timeline.note("pods_restarted", claim.name);
  }

  /**
   * After a restore: recovers the volumes that the store forgot, and deletes those that are not
   * wanted.
   */
  void reconcileClaims() {
    client().recover(world.deletedNodes);
    for (ModelClaim claim : List.copyOf(world.claims)) {
      if (world.record(claim.name).isEmpty()) {
        Violation.require(
            claim.volume.good().findAny().isEmpty(), "a volume is not recovered: %s", claim.volume);
        claim.volume.wanted = false;
        world.claims.remove(claim);
      }
      claim.restored();
    }
    for (VolumeRecord record : world.records()) {
      if (world.claims.stream().noneMatch(claim -> claim.volume.id.equals(record.id()))) {
        world.truth(record.id()).wanted = false;
        forceDelete(record.id());
      }
    }
    client().discardUnrecorded();
  }

  private void forceDelete(VolumeId volume) {
    world.nodes.values().forEach(node -> node.coordinators.remove(volume)); // its pod is deleted
    List<String> refusals = new ArrayList<>();
    boolean deleted =
        timeline.runUntil(
            Duration.ofHours(1),
            () -> {
              try {
                Cluster cluster = world.controllers.any().cluster();
                Optional<VolumeRecord> record = cluster.volume(volume).map(Versioned::value);
                if (record.filter(it -> !cluster.isSure(it)).isPresent()) {
                  promoteAnyReplica(volume);
                  client().deleteUnverified(volume);
                }
                record
                    .flatMap(it -> it.membership().attachment())
                    .ifPresent(at -> client().unpublish(volume, at.node()));
                client().deleteWithSnapshots(volume);
                return true;
              } catch (RefusedException refused) {
                refusals.add(refused.getMessage());
                return false;
              }
            });
    Violation.require(
        deleted,
        "volume %s cannot be deleted: %s",
        volume,
        refusals.reversed().stream().limit(1).toList());
  }

  /** An unverified volume with snapshots is deleted only after one of its replicas was chosen. */
  private void promoteAnyReplica(VolumeId volume) {
    world.truth(volume).replicas.stream()
        .filter(ModelReplica::isWhole)
        .findFirst()
        .ifPresent(it -> client().promote(volume, it.node.id));
  }
}
