package io.ashlar.controller.protection.schedule;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.cluster.history.DeletionGate;
import io.ashlar.controller.cluster.history.HeldPoint;
import io.ashlar.controller.cluster.history.RestorePoint;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.orchestrator.Events;
import io.ashlar.controller.protection.backup.Backups;
import io.ashlar.controller.protection.repository.BackupRecords;
import io.ashlar.controller.snapshot.SnapshotService;
import io.ashlar.controller.state.SnapshotChanges;
import io.ashlar.controller.state.SnapshotIds;
import io.ashlar.controller.state.backup.RetentionState;
import io.ashlar.controller.state.backup.RunNames;
import io.ashlar.controller.state.backup.ScheduleRecord;
import io.ashlar.controller.state.backup.ScheduleSpec;
import io.ashlar.model.VolumeId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Deletes the snapshots or backups of a schedule that nothing holds, and announces a grace period.
 */
public record ScheduleExpiry(
    Cluster cluster,
    BackupRecords catalog,
    Events events,
    SnapshotService snapshotService,
    RetentionPlan.Factory plans,
    Backups backups) {
  /**
   * Returns the schedule with its grace period and its note of deleted volumes brought up to date.
   */
  ScheduleRecord apply(
      String name, RepeatedSnapshots repeats, ScheduleRecord schedule, long nowMillis) {
    DeletionGate gate = new DeletionGate(cluster);
    if (!gate.isOpen()) {
      return schedule;
    }
    Optional<RetentionState> grace = schedule.retention().filter(RetentionState::inGrace);
    boolean complete =
        grace.isPresent()
            && seesAllPoints(schedule.spec())
            && (grace.get().former().isPresent() || !isCatchingUp(name, schedule, nowMillis));
    RetentionPlan plan = plans.of(repeats, name, schedule);
    Map<String, Long> deletedMillis = new TreeMap<>();
    Map<String, Long> expiring = new TreeMap<>();
    for (String volume : plan.volumes()) {
      List<HeldPoint> points = plan.of(volume);
      boolean deleted = RetentionPlan.isDeleted(cluster.cachedVolume(volume));
      if (deleted && !points.isEmpty() && schedule.spec().expireDeleted().isPresent()) {
        plan.deletions(volume)
            .forEach(
                it -> deletedMillis.put(it, schedule.deletedMillis().getOrDefault(it, nowMillis)));
      }
      points.stream()
          .filter(HeldPoint::isExpiring)
          .forEach(_ -> expiring.merge(volume, 1L, Long::sum));
      List<RestorePoint> expired =
          points.stream()
              .filter(it -> it.holds().isEmpty())
              .map(HeldPoint::point)
              .filter(gate::mayExpire)
              .toList();
      if (!expired.isEmpty() && (!deleted || isDeleted(volume))) {
        expired.forEach(this::delete);
      }
    }
    ScheduleRecord next = schedule.withDeleted(deletedMillis);
    return grace
        .map(it -> next.withRetention(advanced(name, it, expiring, complete, nowMillis)))
        .orElse(next);
  }

  /** A restored store learns of newer points from the replicas and the target. */
  private boolean seesAllPoints(ScheduleSpec spec) {
    return (spec.target().isEmpty()
            || catalog.listedEras.getOrDefault(spec.target(), -1) == cluster.clock().age().era())
        && cluster.volumes().cached().values().stream().allMatch(cluster::isVerified);
  }

  /** A restored store repeats a run at once, which can push a point out under outdated rules. */
  private boolean isCatchingUp(String name, ScheduleRecord schedule, long nowMillis) {
    return schedule.dueMillis().filter(due -> due <= nowMillis).isPresent()
        || catalog.backups.cached().values().stream()
            .anyMatch(it -> it.unfinished() && it.manifest().schedule().equals(name))
        || cluster.volumes().cached().values().stream()
            .anyMatch(volume ->
                RunNames.snapshotsOf(name, volume)
                    .anyMatch(it -> !SnapshotChanges.isTaken(volume, it)));
  }

  private RetentionState advanced(
      String name,
      RetentionState grace,
      Map<String, Long> expiring,
      boolean complete,
      long nowMillis) {
    if (nowMillis >= grace.endMillis(nowMillis) || (expiring.isEmpty() && complete)) {
      return grace.settled();
    }
    if (expiring.isEmpty() || grace.untilMillis() != 0) {
      return grace;
    }
    expiring.forEach((volume, count) ->
        events.volume(
            new VolumeId(volume),
            Events.warning(
                "RetentionReduced",
                "Schedule %s no longer keeps %d of the volume's restore points, and deletes"
                    + " them after %s. %s",
                name,
                count,
                Instant.ofEpochSecond(grace.endMillis(nowMillis) / 1000),
                grace.remedy())));
    return grace.announced(nowMillis);
  }

  private void delete(RestorePoint point) {
    point
        .backup()
        .ifPresentOrElse(
            backups::delete,
            () -> snapshotService.expire(new SnapshotIds(point.volume(), point.number())));
  }

  /** A consistent read, which fails if the record is unreadable. */
  private boolean isDeleted(String volume) {
    return RetentionPlan.isDeleted(cluster.volume(new VolumeId(volume)).map(Versioned::value));
  }
}
