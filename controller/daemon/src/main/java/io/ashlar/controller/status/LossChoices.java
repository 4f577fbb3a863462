package io.ashlar.controller.status;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.directory.health.ObservedReplica;
import io.ashlar.controller.directory.health.VolumeHealth;
import io.ashlar.controller.protection.repository.BackupRecords;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.EvictionTime;
import io.ashlar.controller.state.MemberGroup;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Durability.Departure;
import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.model.NodeId;
import io.ashlar.model.ReplicaVersions;
import io.ashlar.model.Version;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** What a volume can continue from after a loss. The choice that loses least comes first. */
record LossChoices(Cluster cluster, Optional<BackupRecords> backups) {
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
    Action promote = Action.Verb.VOLUME_SALVAGE.with(volume.id(), kept);
    if (isWrittenSinceDivergence(volume)) {
      return List.of(
          acknowledge,
          promote.warning(
              "A promotion returns to the replica on %s, and discards everything written since the volume went back, flushed or not. Take a backup first to keep that too, and detach the volume."
                  .formatted(kept)));
    }
    String warning =
        volume.membership().inUse()
            ? "No write since the volume went back has been reported yet, but it is attached, and"
                + " promoting the replica on %s discards any. Detach the volume, and check again."
            : "Nothing has been written since the volume went back, so promoting the replica on %s"
                + " discards only what is written from now on.";
    return List.of(promote.warning(warning.formatted(kept)), acknowledge);
  }

  private boolean isWrittenSinceDivergence(VolumeRecord volume) {
    long ceiling = Long.MAX_VALUE;
    for (Departure each : volume.membership().durable().withOnlyDiverged().departures()) {
      ceiling = Math.min(ceiling, each.ceiling());
    }
    // An inventory can be 20 seconds old. A detach and a flush report are known at once.
    Membership known = cluster.nodes().observations().flushes().applyTo(volume).membership();
    for (long version : List.of(known.settled(), known.durable().flushed())) {
      if (Version.sequence(version) > 0 && version > ceiling) {
        return true;
      }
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
    Optional<BackupRecord> backup = newestBackup(volume);
    if (survivor.isEmpty()) {
      return backup.isEmpty()
          ? List.of(delete(volume))
          : List.of(restore(volume, backup.get(), ""), delete(volume));
    }
    NodeId node = survivor.get();
    boolean complete = hasAllKnownWrites(volume, node, reached);
    Action promote =
        promote(
            volume,
            node,
            complete
                ? "The replica on %s has every write that was recorded when the volume was detached. Only if no other replica can return: a promotion discards newer snapshots, and the last minute's writes if a failure ended that attachment."
                    .formatted(node)
                : describeMissedWrites(volume, node));
    if (backup.isEmpty()) {
      return List.of(promote);
    }
    if (complete) {
      return List.of(promote, restore(volume, backup.get(), ""));
    }
    return backup.get().manifest().snapshot().version() > reached
        ? List.of(
            restore(volume, backup.get(), ", which is newer than the replica on " + node), promote)
        : List.of(
            promote,
            restore(volume, backup.get(), ", which is no newer than the replica on " + node));
  }

  /**
   * A replica is evicted because a write was waiting for it, so it must be assumed to lack some.
   */
  private String describeMissedWrites(VolumeRecord volume, NodeId node) {
    Optional<EvictionTime> eviction = evictionOf(volume, node);
    if (eviction.isEmpty()) {
      return "Only if no other replica can return: a promotion discards the writes that the one on %s has missed."
          .formatted(node);
    }
    return "Only if no other replica can return: the one on %s has been out of sync since %s, and a promotion discards the writes that it has missed."
        .formatted(node, toSeconds(eviction.get().millis()));
  }

  /** Empty if the replica has gone back in time since, and so lacks earlier writes too. */
  private Optional<EvictionTime> evictionOf(VolumeRecord volume, NodeId node) {
    Optional<Member> member = volume.membership().memberOn(node);
    if (member.isEmpty()) {
      return Optional.empty();
    }
    Optional<ObservedReplica> seen =
        cluster.nodes().observations().replica(member.get(), volume.id());
    return seen.isEmpty() || seen.get().isOlderThanItsDeparture(member.get())
        ? Optional.empty()
        : EvictionTime.of(volume, member.get());
  }

  private static Instant toSeconds(long millis) {
    return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS);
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

  /**
   * As for an image of a volume that has only been read since. For an attached volume or an evicted
   * replica, the recorded flush is only a lower bound.
   */
  private boolean hasAllKnownWrites(VolumeRecord volume, NodeId node, long reached) {
    Membership record = volume.membership();
    return cluster.isVerified(volume)
        && record.memberOn(node).filter(Member::inSync).isPresent()
        && !record.inUse()
        && record.coordinator().isEmpty()
        && volume.operations().fencing().isEmpty()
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

  private static Action restore(VolumeRecord volume, BackupRecord backup, String comparison) {
    String warning =
        "Only if no other replica can return: a restore loses the writes since the backup of %s%s."
            .formatted(toSeconds(backup.createdMillis()), comparison);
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

  private static Action promote(VolumeRecord volume, NodeId node, String warning) {
    return Action.Verb.VOLUME_SALVAGE.with(volume.id(), node).warning(warning);
  }

  private static Action delete(VolumeRecord volume) {
    String warning =
        "Only if no replica can return: deleting the volume or its claim gives up its data.";
    if (MemberGroup.of(volume).isPresent() && volume.spec().claim().isPresent()) {
      var claim = volume.spec().claim().get();
      warning +=
          " If its application copies the data from its other members, give this one an empty volume: run 'kubectl -n %s delete pvc %s --wait=false', delete its pod, and then delete this volume."
              .formatted(claim.namespace(), claim.name());
    }
    return Action.Verb.VOLUME_DELETE.with(volume.id()).warning(warning);
  }
}
