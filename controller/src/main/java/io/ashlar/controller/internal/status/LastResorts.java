package io.ashlar.controller.internal.status;

import io.ashlar.controller.internal.health.Observations;
import io.ashlar.controller.internal.health.ObservedReplica;
import io.ashlar.controller.internal.health.VolumeHealth;
import io.ashlar.controller.nodes.NodeStatus;
import io.ashlar.controller.reconcile.Cluster;
import io.ashlar.controller.state.RecoveredRollback;
import io.ashlar.controller.state.SnapshotIds;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.internal.Replacement;
import io.ashlar.controller.state.internal.Rewind;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Adds the actions that give up data, for when a volume's nodes or disks cannot be brought back.
 */
record LastResorts(Cluster cluster, Predicate<NodeId> lockedOut) {
  Finding addedTo(Finding finding) {
    return finding.volumes().stream()
        .flatMap(it -> cluster.cachedVolume(it.id()).stream())
        .flatMap(it -> of(finding.kind(), it).stream())
        .findFirst()
        .map(finding::offering)
        .orElse(finding);
  }

  private Optional<Action> of(FindingCode code, VolumeRecord volume) {
    return switch (code) {
      case DATA_LOST, VOLUME_UNAVAILABLE, RECORD_UNVERIFIED -> afterLoss(volume);
      case TRASH_DAMAGED, TRASH_HELD ->
          Optional.of(
                  Action.Verb.TRASH_PURGE
                      .with(volume.id(), "--snapshots")
                      .warning("A purge deletes the volume and its snapshots for good."))
              .filter(_ -> isIdle(volume));
      case ROLLBACK_PENDING ->
          RecoveredRollback.isInDoubt(volume) && isIdle(volume)
              ? Optional.of(
                  Action.Verb.VOLUME_ROLLBACK
                      .with(
                          volume.id(), SnapshotIds.of(volume.id(), volume.membership().rollback()))
                      .warning(
                          "If the rollback had ended, repeating it discards the later writes."))
              : Optional.empty();
      default -> Optional.empty();
    };
  }

  /** Otherwise the operation has to end first, and has its own finding if it stalls. */
  private boolean isIdle(VolumeRecord volume) {
    return !cluster.isSure(volume)
        || (Rewind.unfinished(volume).isEmpty() && Replacement.unfinished(volume).isEmpty());
  }

  private Optional<Action> afterLoss(VolumeRecord volume) {
    // A node that is locked out, is about to be adopted, or has yet to report may have the data.
    if (!isIdle(volume)
        || volume.replicas().stream().map(Member::node).anyMatch(lockedOut)
        || StartFindings.awaitsAbsentPool(cluster, volume)
        || !cluster.nodes().isLivenessKnown()
        || reachable().anyMatch(it -> !cluster.nodes().observations().isCurrent(it))) {
      return Optional.empty();
    }
    VolumeHealth health = cluster.health().assess(volume);
    if (cluster.isSure(volume) && health.diverged() && health.report().available() > 0) {
      return Optional.of(
          Action.Verb.VOLUME_ACKNOWLEDGE_LOSS
              .with(volume.id())
              .warning("An acknowledgement discards the writes that only the kept replica has."));
    }
    if (cluster.isSure(volume) && health.report().available() > 0) {
      return Optional.of(
              Action.Verb.VOLUME_ACKNOWLEDGE_LOSS
                  .with(volume.id())
                  .warning(
                      "After an acknowledgement, the lost blocks stay unreadable until they are"
                          + " overwritten."))
          .filter(_ -> health.loss().replicas().isEmpty());
    }
    return Optional.of(
        survivor(volume, health)
            .map(
                node ->
                    Action.Verb.VOLUME_PROMOTE
                        .with(volume.id(), node)
                        .warning(
                            "Only if no other replica can return: a promotion discards the writes that the one on %s has missed."
                                .formatted(node)))
            .orElseGet(
                () ->
                    Action.Verb.VOLUME_DELETE
                        .with(volume.id())
                        .warning(
                            "Only if no replica can return: deleting the volume or its claim gives"
                                + " up its data. To keep the claim, restore a backup with --replace"
                                + " instead.")));
  }

  /** An unverified record may not name the replicas that were added since the store's backup. */
  private Optional<NodeId> survivor(VolumeRecord volume, VolumeHealth health) {
    Observations seen = cluster.nodes().observations();
    return cluster.isSure(volume)
        ? health.promotable().or(() -> newest(node -> seen.formerReplica(node, volume).stream()))
        : newest(
            node -> seen.replicasOn(node, volume.id()).stream().filter(it -> !it.incomplete()));
  }

  private Optional<NodeId> newest(Function<NodeId, Stream<ObservedReplica>> replicas) {
    return reachable()
        .flatMap(node -> replicas.apply(node).map(it -> Map.entry(node, it.promisedEpoch())))
        .max(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey);
  }

  private Stream<NodeId> reachable() {
    return cluster.nodes().all().stream().filter(NodeStatus::reachable).map(NodeStatus::id);
  }
}
