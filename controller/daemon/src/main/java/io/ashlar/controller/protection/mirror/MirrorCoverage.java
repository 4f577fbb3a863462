package io.ashlar.controller.protection.mirror;

import io.ashlar.backup.Lineage;
import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.protection.repository.BackupRecords;
import io.ashlar.controller.protection.schedule.Schedules;
import io.ashlar.controller.protection.standby.follow.Standby;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.VolumeHistory;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.ScheduleRecord;
import io.ashlar.controller.state.backup.ScheduleSpec;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Checks that a primary's members reach the target as one group. Only the primary can: the other
 * cluster learns nothing once the backups have stopped.
 */
public record MirrorCoverage(Cluster cluster, BackupRecords catalog, Schedules schedules) {
  /** Two missed runs, and one interval for the upload. */
  private static final int INTERVALS_ALLOWED = 3;

  private static final Duration SLACK = Duration.ofMinutes(1);

  /** Refuses with the members that a failover would lack, or find old. Blocks. */
  void require(MirrorVolumes volumes, MirrorMemory memory) {
    List<VolumeRecord> members = volumes.writable();
    if (members.isEmpty()) {
      return;
    }
    String target = volumes.spec().target();
    long now = cluster.platform().epochMillis();
    long intervalSeconds = Long.MAX_VALUE;
    List<VolumeRecord> fewestLeftOut = members;
    for (ScheduleRecord schedule : catalog.schedules.cached().values()) {
      ScheduleSpec spec = schedule.spec();
      boolean makesGroups = spec.group() || members.size() == 1;
      if (spec.target().equals(target) && makesGroups && schedule.dueMillis().isPresent()) {
        List<VolumeRecord> leftOut = leftOut(spec, members);
        if (leftOut.size() < fewestLeftOut.size()) {
          fewestLeftOut = leftOut;
        }
        if (leftOut.isEmpty()) {
          intervalSeconds = Math.min(intervalSeconds, Standby.intervalSeconds(spec.times(), now));
        }
      }
    }
    if (!fewestLeftOut.isEmpty()) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "no schedule backs %s up to target '%s' as a group with all other members, so a failover"
              + " would lack that: make one schedule with --group select them all, or exclude it",
          volumes.describe(fewestLeftOut),
          target);
    }
    Duration ageMax = Duration.ofSeconds(INTERVALS_ALLOWED * intervalSeconds).plus(SLACK);
    List<VolumeRecord> overdue =
        members.stream()
            .filter(it -> now - protectedAtMillis(it, target, memory) > ageMax.toMillis())
            .toList();
    if (!overdue.isEmpty()) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "target '%s' has no recent backup of %s in a complete group: see 'ashlar schedule list'"
              + " and 'ashlar backup list'",
          target,
          volumes.describe(overdue));
    }
  }

  private List<VolumeRecord> leftOut(ScheduleSpec spec, List<VolumeRecord> members) {
    List<VolumeId> selected = schedules.matching(spec).stream().map(VolumeRecord::id).toList();
    return members.stream().filter(it -> !selected.contains(it.id())).toList();
  }

  /** The time of its last backup, or since when it could have had one. */
  private long protectedAtMillis(VolumeRecord volume, String target, MirrorMemory memory) {
    Optional<BackupRecord> newest = catalog.newest(volume.id().value(), target, catalog::isUsable);
    if (newest.isEmpty()) {
      return memory.firstSeenMillis(volume);
    }
    long promotedMillis = VolumeHistory.of(volume).lineage().map(Lineage::sinceMillis).orElse(0L);
    return Math.max(newest.get().createdMillis(), promotedMillis);
  }
}
