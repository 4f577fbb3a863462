package io.ashlar.controller.status;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.directory.NodeStatus;
import io.ashlar.controller.directory.health.Observations;
import io.ashlar.controller.directory.health.ObservedReplica;
import io.ashlar.controller.directory.health.VolumeHealth;
import io.ashlar.controller.protection.repository.BackupRecords;
import io.ashlar.controller.state.DataLoss;
import io.ashlar.controller.state.RecoveredRollback;
import io.ashlar.controller.state.Replacement;
import io.ashlar.controller.state.Rewind;
import io.ashlar.controller.state.SnapshotIds;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.model.ReplicaVersions;
import io.ashlar.model.Version;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Adds the actions that give up data, for when a volume's nodes or disks cannot be brought back.
 */
record LastResorts(Cluster cluster, Optional<BackupRecords> backups, Predicate<NodeId> lockedOut) {
  Finding addedTo(Finding finding) {
    // A deleted volume stays for its clones, so they have to go first.
    List<VolumeRecord> volumes =
        finding.volumes().stream()
            .flatMap(it -> cluster.cachedVolume(it.id()).stream())
            .sorted(Comparator.comparing(VolumeRecord::deleted))
            .toList();
    for (VolumeRecord volume : volumes) {
      List<Action> choices = of(finding.kind(), volume);
      if (choices.size() > 1 && finding.kind() == FindingCode.DATA_LOST) {
        return finding.withCommand(choices.getFirst().command()).offering(choices);
      }
      if (!choices.isEmpty()) {
        return finding.offering(choices);
      }
    }
    return finding;
  }

  private List<Action> of(FindingCode code, VolumeRecord volume) {
    return switch (code) {
      case DATA_LOST, VOLUME_UNAVAILABLE, RECORD_UNVERIFIED -> afterLoss(volume);
      default -> onlyChoice(code, volume).stream().toList();
    };
  }

  private Optional<Action> onlyChoice(FindingCode code, VolumeRecord volume) {
    return switch (code) {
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
    return !cluster.isVerified(volume)
        || (Rewind.unfinished(volume).isEmpty() && Replacement.unfinished(volume).isEmpty());
  }

  private List<Action> afterLoss(VolumeRecord volume) {
    // A quarantined replica may have the data. So may a node that is locked out, is about to be
    // adopted, or has yet to report.
    if (!isIdle(volume)
        || volume.replicas().stream().map(Member::node).anyMatch(lockedOut)
        || isAwaitingRetry(volume)
        || StartFindings.awaitsAbsentPool(cluster, volume)
        || (DataLoss.of(volume).replicas().isEmpty() && cluster.health().awaitsDisk(volume))
        || !cluster.nodes().isLivenessKnown()
        || reachable().anyMatch(it -> !cluster.nodes().observations().isCurrent(it))) {
      return List.of();
    }
    VolumeHealth health = cluster.health().assess(volume);
    LossChoices choices = new LossChoices(cluster, backups);
    if (!cluster.isVerified(volume) || health.report().available() == 0) {
      return choices.withoutReplicas(volume, survivor(volume, health));
    }
    if (health.diverged()) {
      return choices.afterDivergence(volume, health);
    }
    if (!health.loss().replicas().isEmpty()) {
      return List.of();
    }
    return List.of(
        Action.Verb.VOLUME_ACKNOWLEDGE_LOSS
            .with(volume.id())
            .warning(
                "After an acknowledgement, the lost blocks stay unreadable until they are"
                    + " overwritten."));
  }

  private boolean isAwaitingRetry(VolumeRecord volume) {
    return volume.replicas().stream()
        .anyMatch(
            it -> cluster.health().isQuarantined(it) && cluster.nodes().isReachable(it.node()));
  }

  /** An unverified record may not name the replicas that were added since the store's backup. */
  private Optional<NodeId> survivor(VolumeRecord volume, VolumeHealth health) {
    Observations seen = cluster.nodes().observations();
    return cluster.isVerified(volume)
        ? health.promotable().or(() -> newest(node -> seen.formerReplica(node, volume).stream()))
        : newest(
            node -> seen.replicasOn(node, volume.id()).stream().filter(it -> !it.incomplete()));
  }

  private Optional<NodeId> newest(Function<NodeId, Stream<ObservedReplica>> replicas) {
    // A fence raises the promise of an image too, so the versions count first.
    Comparator<ObservedReplica> age =
        Comparator.<ObservedReplica>comparingLong(
                it -> it.versions().map(ReplicaVersions::reached).orElse(Version.NONE))
            .thenComparingInt(ObservedReplica::promisedEpoch);
    return reachable()
        .flatMap(node -> replicas.apply(node).map(it -> Map.entry(node, it)))
        .max(Map.Entry.comparingByValue(age))
        .map(Map.Entry::getKey);
  }

  private Stream<NodeId> reachable() {
    return cluster.nodes().all().stream().filter(NodeStatus::reachable).map(NodeStatus::id);
  }
}
