package io.ashlar.controller.internal.status;

import io.ashlar.controller.backup.Catalog;
import io.ashlar.controller.internal.health.ObservedReplica;
import io.ashlar.controller.internal.health.VolumeHealth;
import io.ashlar.controller.reconcile.Cluster;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.BackupRecord;
import io.ashlar.controller.state.internal.MemberGroup;
import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.model.NodeId;
import io.ashlar.model.Version;
import io.ashlar.model.internal.Durability.Departure;
import io.ashlar.model.internal.ReplicaVersions;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** What a volume can continue from after a loss. The choice that loses least comes first. */
record LossChoices(Cluster cluster, Optional<Catalog> backups) {
  /** A returned replica has writes that the served ones lack. */
  List<Action> afterDivergence(VolumeRecord volume, VolumeHealth health) {
    Action acknowledge =
        Action.Verb.VOLUME_ACKNOWLEDGE_LOSS
            .with(volume.id())
            .warning(
                "An acknowledgement keeps the data that is served now, and discards the writes that"
                    + " only the kept replica has.");
    if (health.promotable().isEmpty()) {
      return List.of(acknowledge);
    }
    NodeId kept = health.promotable().get();
    Action promote = Action.Verb.VOLUME_PROMOTE.with(volume.id(), kept);
    if (isWrittenSinceDivergence(volume)) {
      return List.of(
          acknowledge,
          promote.warning(
              "A promotion returns to the replica on %s, and discards everything written since the volume went back, flushed or not. Take a backup first to keep that too, and detach the volume."
                  .formatted(kept)));
    }
    return List.of(
        promote.warning(
            "Nothing has been written since the volume went back, so promoting the replica on %s discards only what is written from now on. Detach the volume first."
                .formatted(kept)),
        acknowledge);
  }

  private boolean isWrittenSinceDivergence(VolumeRecord volume) {
    long ceiling = Long.MAX_VALUE;
    for (Departure each : volume.membership().durable().withOnlyDiverged().departures()) {
      ceiling = Math.min(ceiling, each.ceiling());
    }
    for (Member member : volume.replicas()) {
      Optional<ReplicaVersions> versions =
          cluster
              .nodes()
              .observations()
              .replica(member, volume.id())
              .flatMap(ObservedReplica::versions);
      if (member.inSync() && (versions.isEmpty() || versions.get().highest() > ceiling)) {
        return true;
      }
    }
    return false;
  }

  /**
   * No in-sync replica is available.
   *
   * @param survivor the node of the newest replica that can be promoted
   */
  List<Action> withoutReplicas(VolumeRecord volume, Optional<NodeId> survivor) {
    long reached = survivor.map(it -> reachedOn(it, volume)).orElse(Version.NONE);
    boolean complete = survivor.isPresent() && hasAllKnownWrites(volume, reached);
    List<Action> choices = new ArrayList<>();
    Optional<BackupRecord> backup = newestBackup(volume);
    if (backup.isPresent()
        && !complete
        && (survivor.isEmpty() || backup.get().manifest().snapshot().version() > reached)) {
      choices.add(restore(volume, backup.get(), survivor));
    }
    choices.add(survivor.isPresent() ? promote(volume, survivor.get(), complete) : delete(volume));
    return choices;
  }

  /** A node that reports no versions leaves only what the record knows. */
  private long reachedOn(NodeId node, VolumeRecord volume) {
    long reached = Version.NONE;
    long recorded = volume.membership().memberOn(node).map(Member::lastInSync).orElse(Version.NONE);
    for (ObservedReplica replica : cluster.nodes().observations().replicasOn(node, volume.id())) {
      reached =
          Math.max(reached, replica.versions().map(ReplicaVersions::reached).orElse(recorded));
    }
    return reached;
  }

  /** As for an image of a volume that has only been read since. */
  private boolean hasAllKnownWrites(VolumeRecord volume, long reached) {
    Membership record = volume.membership();
    return cluster.isSure(volume)
        && record.durable().flushed() != Version.NONE
        && reached >= record.durable().flushed()
        && (Version.sequence(record.settled()) == 0 || reached >= record.settled());
  }

  private Optional<BackupRecord> newestBackup(VolumeRecord volume) {
    if (backups.isEmpty()) {
      return Optional.empty();
    }
    return backups.get().ofVolume(volume.id().value()).stream()
        .filter(BackupRecord::good)
        .max(Comparator.comparingInt(BackupRecord::snapshot));
  }

  private static Action restore(
      VolumeRecord volume, BackupRecord backup, Optional<NodeId> survivor) {
    Instant taken = Instant.ofEpochMilli(backup.createdMillis()).truncatedTo(ChronoUnit.SECONDS);
    String warning =
        "Only if no other replica can return: a restore loses the writes since the backup of %s%s."
            .formatted(
                taken, survivor.map(it -> ", which is newer than the replica on " + it).orElse(""));
    if (volume.spec().claim().isEmpty()) {
      return Action.Verb.BACKUP_RESTORE
          .with(backup.id(), "restored-" + backup.id())
          .warning(warning + " It creates another volume; delete this one afterwards.");
    }
    var claim = volume.spec().claim().get();
    return Action.Verb.BACKUP_RESTORE
        .with(backup.id(), "--claim", claim.namespace() + "/" + claim.name(), "--replace")
        .warning(warning);
  }

  private static Action promote(VolumeRecord volume, NodeId node, boolean complete) {
    String warning =
        complete
            ? "The replica on %s has every write that is known to be flushed. Only if no other"
                + " replica can return: a promotion discards any later ones, and newer snapshots."
            : "Only if no other replica can return: a promotion discards the writes that the one on"
                + " %s has missed.";
    return Action.Verb.VOLUME_PROMOTE.with(volume.id(), node).warning(warning.formatted(node));
  }

  private static Action delete(VolumeRecord volume) {
    String warning =
        "Only if no replica can return: deleting the volume or its claim gives up its data.";
    if (MemberGroup.of(volume).isPresent() && volume.spec().claim().isPresent()) {
      var claim = volume.spec().claim().get();
      warning +=
          " If its application copies the data from its other members, give this one an empty volume: run 'kubectl -n %s delete pvc %s --wait=false', and then delete its pod."
              .formatted(claim.namespace(), claim.name());
    }
    return Action.Verb.VOLUME_DELETE.with(volume.id()).warning(warning);
  }
}
