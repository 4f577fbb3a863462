package io.ashlar.controller.backup;

import io.ashlar.controller.reconcile.Step;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.SnapshotChanges;
import io.ashlar.controller.state.SnapshotIds;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import io.ashlar.controller.state.backup.BackupRecord;
import io.ashlar.controller.state.backup.Retention;
import io.ashlar.controller.state.backup.ScheduleRecord;
import io.ashlar.controller.state.backup.ScheduleSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs schedules and applies their retention. A run is named after the time it was due, so
 * repeating it after a crash creates nothing twice. Missed runs collapse into one.
 */
final class ScheduleRunner {
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final Pattern SUFFIX = Pattern.compile("-[0-9]{8}-[0-9]{6}(-[0-9a-f]{8}|@vol-.*)");
  private static final Duration RETRY_WINDOW = Duration.ofMinutes(5);

  /** Retention is applied at every run, and this often in between. */
  private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(10);

  private final BackupContext context;
  private final Catalog catalog;
  private final BackupSnapshots snapshots;
  private final Map<String, Long> expiredMillis = new ConcurrentHashMap<>();

  ScheduleRunner(BackupContext context, BackupSnapshots snapshots) {
    this.context = context;
    this.catalog = context.catalog();
    this.snapshots = snapshots;
  }

  Step step(String name) {
    catalog
        .schedules
        .cached()
        .get(name)
        .ifPresent(
            stored -> {
              ScheduleRecord next = advanced(name, stored.value(), context.epochMillis());
              if (!next.equals(stored.value())) {
                catalog.schedules.swap(stored, next);
              }
            });
    return Step.DONE;
  }

  private ScheduleRecord advanced(String name, ScheduleRecord schedule, long now) {
    try {
      schedule.spec().validate();
    } catch (IllegalArgumentException invalid) {
      return schedule.countingFrom(0).withMessage(invalid.getMessage());
    }
    // A clock that was set back must not postpone the schedule.
    if (schedule.sinceMillis() == 0 || schedule.sinceMillis() > now + RETRY_WINDOW.toMillis()) {
      return schedule.countingFrom(now);
    }
    try {
      ScheduleRecord next =
          schedule
              .dueMillis()
              .filter(due -> due <= now)
              .map(due -> run(name, schedule, due, now))
              .orElse(schedule);
      if (!schedule.spec().suspend()
          && (next.sinceMillis() == now
              || Math.abs(now - expiredMillis.getOrDefault(name, 0L))
                  > EXPIRY_INTERVAL.toMillis())) {
        expiredMillis.put(name, now);
        expire(name, schedule.spec());
      }
      return next;
    } catch (RefusedException | IllegalArgumentException failed) {
      return schedule.withMessage(failed.getMessage());
    }
  }

  private ScheduleRecord run(String name, ScheduleRecord schedule, long due, long now) {
    ScheduleSpec spec = schedule.spec();
    List<VolumeRecord> volumes = new Schedules(context).select(spec);
    if (volumes.isEmpty()) {
      return schedule.ran(now).withMessage("it selects no volume");
    }
    List<String> problems = new ArrayList<>();
    Schedules.unknown(spec, volumes).forEach(it -> problems.add("no such volume: " + it));
    boolean retry = false;
    for (List<VolumeRecord> group :
        spec.group() ? List.of(volumes) : volumes.stream().map(List::of).toList()) {
      try {
        take(name, spec, name + "-" + STAMP.format(Instant.ofEpochMilli(due)), group);
      } catch (RefusedException refused) {
        problems.add(group.getFirst().spec().name() + ": " + refused.getMessage());
        retry |= Movers.isTransient(refused);
      }
    }
    ScheduleRecord next =
        schedule.withMessage(problems.stream().limit(3).collect(Collectors.joining("; ")));
    return retry && now < Math.min(spec.times().nextMillis(due), due + RETRY_WINDOW.toMillis())
        ? next
        : next.ran(now);
  }

  private void take(String schedule, ScheduleSpec spec, String run, List<VolumeRecord> volumes) {
    String name = volumes.size() == 1 ? Backups.nameFor(run, volumes.getFirst()) : run;
    if (spec.target().isEmpty()) {
      if (volumes.size() == 1) {
        requireNoPendingSnapshot(volumes.getFirst(), schedule, name);
      }
      snapshots.take(name, volumes.stream().map(it -> it.id().value()).toList());
    } else if (volumes.stream()
        .flatMap(it -> backups(schedule, spec, it).stream())
        .anyMatch(it -> it.unfinished() && !it.manifest().name().startsWith(run))) {
      throw new RefusedException(
          Kind.WRONG_STATE, "skipped, because the previous backup is still running");
    } else {
      new Backups(context)
          .create(
              new Backups.Request(
                  name, spec.target(), volumes, schedule, BackupRecord.Options.DEFAULT));
    }
  }

  /**
   * Requests that pile up during an outage would all be taken at once, and expire the older
   * snapshots.
   */
  private static void requireNoPendingSnapshot(VolumeRecord volume, String schedule, String name) {
    if (snapshotsOf(schedule, volume)
        .anyMatch(it -> !SnapshotChanges.isTaken(volume, it) && !it.name().equals(name))) {
      throw new RefusedException(
          Kind.WRONG_STATE, "skipped, because the previous snapshot is still pending");
    }
  }

  private List<BackupRecord> backups(String schedule, ScheduleSpec spec, VolumeRecord volume) {
    return catalog
        .ofVolume(volume.id().value(), spec.target())
        .filter(it -> it.manifest().schedule().equals(schedule))
        .toList();
  }

  private static Stream<VolumeSnapshot> snapshotsOf(String schedule, VolumeRecord volume) {
    return volume.snapshots().all().stream()
        .filter(
            it ->
                !it.hidden()
                    && it.name().startsWith(schedule)
                    && SUFFIX.matcher(it.name().substring(schedule.length())).matches());
  }

  /** Backups of deleted volumes and of other clusters never expire. */
  private void expire(String name, ScheduleSpec spec) {
    for (VolumeRecord volume : context.cluster().volumes().cached().values()) {
      if (!volume.visible() || !context.cluster().isSure(volume)) {
        continue;
      }
      if (spec.target().isEmpty()) {
        snapshotsOf(name, volume)
            .filter(it -> SnapshotChanges.isTaken(volume, it))
            .map(VolumeSnapshot::number)
            .sorted(Comparator.reverseOrder())
            .skip(spec.keep())
            .forEach(
                number ->
                    context.services().snapshots().delete(SnapshotIds.of(volume.id(), number)));
      } else {
        Retention.expired(backups(name, spec, volume), spec.keep(), catalog::isUsable)
            .forEach(new Backups(context)::delete);
      }
    }
  }
}
