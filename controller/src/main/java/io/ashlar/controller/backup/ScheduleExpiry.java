package io.ashlar.controller.backup;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import io.ashlar.controller.state.SnapshotChanges;
import io.ashlar.controller.state.SnapshotIds;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import io.ashlar.controller.state.backup.BackupRecord;
import io.ashlar.controller.state.backup.Retention;
import io.ashlar.controller.state.backup.ScheduleRecord;
import io.ashlar.controller.state.backup.ScheduleSpec;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.model.Durations;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Applies a schedule's retention. Backups that were found in a target never expire. */
record ScheduleExpiry(
    BackupContext context, RepeatedSnapshots repeats, String name, ScheduleSpec spec) {
  /** Returns the schedule with its current note of deleted volumes. */
  ScheduleRecord apply(ScheduleRecord schedule, long nowMillis) {
    for (VolumeRecord volume : context.cluster().volumes().cached().values()) {
      if (volume.visible() && context.cluster().isSure(volume)) {
        if (spec.target().isEmpty()) {
          expireSnapshots(volume);
        } else {
          expireBackups(volume);
        }
      }
    }
    return schedule.withDeleted(
        spec.expireDeleted()
            .map(it -> expireDeleted(schedule.deletedMillis(), Durations.parse(it), nowMillis))
            .orElse(Map.of()));
  }

  private void expireSnapshots(VolumeRecord volume) {
    List<VolumeSnapshot> taken =
        RunNames.snapshotsOf(name, volume)
            .filter(it -> SnapshotChanges.isTaken(volume, it))
            .sorted(Comparator.comparingInt(VolumeSnapshot::number).reversed())
            .toList();
    List<VolumeSnapshot> counted =
        spec.skipUnchanged().isPresent() ? repeats.without(volume, taken) : taken;
    Set<VolumeSnapshot> kept =
        RetentionTiers.kept(spec, counted, it -> RunNames.due(name, it.name()));
    counted.stream().limit(spec.keep()).forEach(kept::add);
    taken.stream().filter(it -> !kept.contains(it)).forEach(it -> delete(volume, it));
  }

  private void delete(VolumeRecord volume, VolumeSnapshot snapshot) {
    context.services().snapshots().expire(new SnapshotIds(volume.id().value(), snapshot.number()));
  }

  private void expireBackups(VolumeRecord volume) {
    List<BackupRecord> backups = backups(volume);
    Set<BackupRecord> kept =
        RetentionTiers.kept(
            spec,
            backups.stream()
                .filter(context.catalog()::isUsable)
                .sorted(Comparator.comparingInt(BackupRecord::snapshot).reversed())
                .toList(),
            it -> RunNames.due(name, it.manifest().name()));
    Retention.expired(backups, spec.keep(), context.catalog()::isUsable).stream()
        .filter(it -> !kept.contains(it))
        .filter(it -> spec.drill().isEmpty() || !new Drills(context).keeps(it))
        .forEach(new Backups(context)::delete);
  }

  List<BackupRecord> backups(VolumeRecord volume) {
    return context
        .catalog()
        .ofVolume(volume.id().value(), spec.target())
        .filter(this::isOwn)
        .toList();
  }

  private boolean isOwn(BackupRecord backup) {
    return backup.target().equals(spec.target()) && backup.manifest().schedule().equals(name);
  }

  /** The time counts from the deletion, however old the volume's last run was by then. */
  private Map<String, Long> expireDeleted(
      Map<String, Long> before, Duration after, long nowMillis) {
    Map<String, Long> deletedMillis = new TreeMap<>();
    ofDeletedVolumes()
        .asMap()
        .forEach(
            (volume, deletions) -> {
              long since = before.getOrDefault(volume, nowMillis);
              deletedMillis.put(volume, since);
              if (nowMillis - since >= after.toMillis() && isDeleted(volume)) {
                deletions.forEach(Runnable::run);
              }
            });
    return deletedMillis;
  }

  /** From the caches: by volume id, the deletion of each snapshot or backup. */
  private ListMultimap<String, Runnable> ofDeletedVolumes() {
    ListMultimap<String, Runnable> found = MultimapBuilder.treeKeys().arrayListValues().build();
    Set<String> alive = new HashSet<>();
    for (VolumeRecord volume : context.cluster().volumes().cached().values()) {
      if (!volume.deleted() || volume.trashed() || !context.cluster().isSure(volume)) {
        alive.add(volume.id().value());
      } else if (spec.target().isEmpty()) {
        RunNames.snapshotsOf(name, volume)
            .forEach(it -> found.put(volume.id().value(), () -> delete(volume, it)));
      }
    }
    for (Versioned<BackupRecord> stored : context.catalog().backups.cached().all()) {
      BackupRecord backup = stored.value();
      boolean madeHere = !stored.key().equals(backup.id());
      if (madeHere && isOwn(backup) && !backup.busy() && !alive.contains(backup.volumeId())) {
        found.put(backup.volumeId(), () -> new Backups(context).delete(backup));
      }
    }
    return found;
  }

  /** A consistent read, which fails if the record is unreadable. */
  private boolean isDeleted(String volume) {
    return context
        .cluster()
        .volume(new VolumeId(volume))
        .filter(it -> !it.value().deleted() || it.value().trashed())
        .isEmpty();
  }
}
