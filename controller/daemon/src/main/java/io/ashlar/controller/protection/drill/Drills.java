package io.ashlar.controller.protection.drill;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.orchestrator.Events;
import io.ashlar.controller.protection.repository.BackupRecords;
import io.ashlar.controller.state.Attempt;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.Drill;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.Cron;
import io.ashlar.controller.state.backup.RunNames;
import io.ashlar.controller.state.backup.ScheduleRecord;
import io.ashlar.controller.state.backup.ScheduleSpec;
import io.ashlar.model.VolumeId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The results of restore drills. They are kept in the backups' records, and nowhere else. */
public record Drills(Cluster cluster, BackupRecords catalog, Events events) {
  /** From the caches: each volume that has backups of a valid schedule with a drill. */
  public List<DrillState> states() {
    List<DrillState> states = new ArrayList<>();
    for (Versioned<ScheduleRecord> schedule : catalog.schedules.cached().all()) {
      ScheduleSpec spec = schedule.value().spec();
      if (spec.drill().isPresent() && isValid(spec)) {
        states.addAll(states(schedule.key(), spec));
      }
    }
    return states;
  }

  public static boolean isValid(ScheduleSpec spec) {
    try {
      spec.validate();
      return true;
    } catch (IllegalArgumentException shownInItsMessage) {
      return false;
    }
  }

  private List<DrillState> states(String schedule, ScheduleSpec spec) {
    // Most volumes were drilled in the same run.
    Map<Long, Long> intervalEnds = new HashMap<>();
    UnaryOperator<Long> oneIntervalAfter =
        from -> intervalEnds.computeIfAbsent(from, _ -> intervalEnd(spec, from));
    List<DrillState> states = new ArrayList<>();
    for (VolumeRecord volume : cluster.volumes().cached().values()) {
      List<BackupRecord> backups = backups(schedule, spec.target(), volume.id().value());
      if (volume.visible() && !backups.isEmpty()) {
        Optional<BackupRecord> proven = DrillState.provenAmong(backups);
        BackupRecord base = proven.orElse(backups.getLast());
        long next =
            oneIntervalAfter.apply(
                RunNames.due(schedule, base.manifest().name())
                    .map(Instant::toEpochMilli)
                    .orElse(base.createdMillis()));
        states.add(
            new DrillState(
                schedule,
                spec,
                volume,
                backups,
                proven.isPresent() ? next : 0,
                oneIntervalAfter.apply(next)));
      }
    }
    return states;
  }

  /** Counts the schedule's runs and not its backups, which retention thins out. */
  private static long intervalEnd(ScheduleSpec spec, long fromMillis) {
    Cron times = spec.times();
    long millis = fromMillis;
    for (int run = 0; run < spec.drillEvery().orElse(1); run++) {
      millis = times.nextMillis(millis);
    }
    return millis;
  }

  private List<BackupRecord> backups(String schedule, String target, String volumeId) {
    return catalog
        .ofVolume(volumeId, target)
        .filter(it ->
            it.phase() == BackupRecord.Phase.READY && it.manifest().schedule().equals(schedule))
        .sorted(Comparator.comparingInt(BackupRecord::snapshot).reversed())
        .toList();
  }

  /** Whether retention has to spare the backup, for its own drill or for one in its group. */
  public boolean keeps(BackupRecord backup) {
    return catalog.groupOf(backup).stream()
        .filter(it ->
            it.drill().isPresent()
                && cluster.cachedVolume(it.volumeId()).filter(VolumeRecord::visible).isPresent())
        .anyMatch(it ->
            DrillState.keptAmong(backups(it.manifest().schedule(), it.target(), it.volumeId()))
                .contains(it));
  }

  /** The Secret with the wrapping key of the backup's volume; empty if it needs none. */
  public String keySecretOf(BackupRecord backup) {
    return backup
        .manifest()
        .volume()
        .key()
        .filter(it -> !it.needsClusterKey())
        .flatMap(_ -> catalog.schedules.cached().get(backup.manifest().schedule()))
        .flatMap(it -> it.value().spec().drillKeySecret())
        .orElse("");
  }

  /** Begins the schedule's failed drills again. The runner restores one backup at a time. */
  public void repeatFailed(String schedule) {
    for (DrillState state : states()) {
      Optional<BackupRecord> failed = state.repeatable();
      if (state.schedule().equals(schedule) && failed.isPresent()) {
        begin(failed.get(), state.spec().drill().orElseThrow());
      }
    }
  }

  /** Does nothing if the backup's drill has changed since it was read. */
  public void begin(BackupRecord backup, String mode) {
    catalog.update(
        backup.id(),
        now -> {
          if (!now.good() || now.busy() || !now.drill().equals(backup.drill())) {
            return now;
          }
          BackupRecord begun = now.withDrill(Drill.begun(mode, cluster.platform().epochMillis()));
          return !mode.equals(Drill.RESTORE)
              ? begun.with(BackupRecord.Verification.RUNNING).withProgress(0, 0)
              : begun;
        });
  }

  /**
   * Does nothing unless the drill is running.
   *
   * @param problem empty if it has passed
   */
  public void end(String backupId, String problem) {
    String why = Attempt.ended(problem).message();
    catalog
        .byId(backupId)
        .filter(it -> it.value().drilling())
        .flatMap(it ->
            catalog.backups.swap(
                it,
                it.value()
                    .withDrill(
                        it.value()
                            .drill()
                            .orElseThrow()
                            .ended(why, cluster.platform().epochMillis()))))
        .map(Versioned::value)
        .ifPresent(it ->
            events.volume(
                new VolumeId(it.volumeId()),
                why.isEmpty()
                    ? Events.normal(
                        "DrillPassed", "Backup %s passed its drill", it.manifest().name())
                    : Events.warning(
                        "DrillFailed",
                        "Backup %s failed its drill: %s",
                        it.manifest().name(),
                        why)));
  }
}
