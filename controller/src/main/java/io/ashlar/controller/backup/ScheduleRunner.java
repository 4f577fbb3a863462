package io.ashlar.controller.backup;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.ashlar.controller.reconcile.Cluster;
import io.ashlar.controller.reconcile.Step;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.SnapshotChanges;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import io.ashlar.controller.state.backup.BackupRecord;
import io.ashlar.controller.state.backup.Restore;
import io.ashlar.controller.state.backup.RestoreChanges;
import io.ashlar.controller.state.backup.ScheduleRecord;
import io.ashlar.controller.state.backup.ScheduleSpec;
import io.ashlar.model.Membership;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Runs schedules and applies their retention. A run is named after the time it was due, so
 * repeating it after a crash creates nothing twice. Missed runs collapse into one.
 */
final class ScheduleRunner {

  private static final Duration RETRY_WINDOW = Duration.ofMinutes(5);

  /** Retention is applied at every run, and this often in between. */
  private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(10);

  private final Cluster cluster;
  private final Catalog catalog;
  private final RepeatedSnapshots repeats;

  private final ScheduleExpiry scheduleExpiry;
  private final Schedules schedules;
  private final HookedRuns runs;
  private final Map<String, Long> expiredMillis = new ConcurrentHashMap<>();

  /** By schedule and volume. Losing an entry costs one more snapshot. */
  private final Cache<List<String>, Detached> detached =
      CacheBuilder.newBuilder().maximumSize(100_000).build();

  ScheduleRunner(
      Cluster cluster,
      Catalog catalog,
      RepeatedSnapshots repeats,
      ScheduleExpiry scheduleExpiry,
      Schedules schedules,
      HookedRuns runs) {
    this.cluster = cluster;
    this.catalog = catalog;
    this.repeats = repeats;

    this.scheduleExpiry = scheduleExpiry;
    this.schedules = schedules;
    this.runs = runs;
  }

  Step step(String name) {
    catalog
        .schedules
        .cached()
        .get(name)
        .ifPresent(
            stored -> {
              ScheduleRecord next =
                  advanced(name, stored.value(), cluster.platform().epochMillis());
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
    ScheduleRecord observed = schedules.observed(schedule);
    if (!observed.equals(schedule)) {
      return observed;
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
        next = scheduleExpiry.apply(name, repeats, next, now);
      }
      return next;
    } catch (RefusedException | IllegalArgumentException failed) {
      return schedule.withMessage(failed.getMessage());
    }
  }

  private ScheduleRecord run(String name, ScheduleRecord schedule, long due, long now) {
    ScheduleSpec spec = schedule.spec();
    List<VolumeRecord> matching = schedules.matching(spec);
    if (matching.isEmpty()) {
      return schedule.ran(now).withMessage("it selects no volume");
    }
    List<VolumeRecord> volumes = Schedules.takeable(matching);
    if (volumes.isEmpty()
        || (spec.group() && matching.stream().anyMatch(ScheduleRunner::isSwitching))) {
      return schedule.ran(now).withMessage("");
    }
    List<String> problems = new ArrayList<>();
    Schedules.unknown(spec, matching).forEach(it -> problems.add("no such volume: " + it));
    boolean retry = false;
    for (List<VolumeRecord> group :
        spec.group() ? List.of(volumes) : volumes.stream().map(List::of).toList()) {
      try {
        if (!take(name, spec, RunNames.of(name, due), group)) {
          return schedule;
        }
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

  /** Meanwhile a run would take only a part of the group. */
  private static boolean isSwitching(VolumeRecord volume) {
    return RestoreChanges.active(volume)
        .map(Restore::phase)
        .filter(
            Set.of(Restore.Phase.DEMOTING, Restore.Phase.RESUMING, Restore.Phase.TAKING_OVER)
                ::contains)
        .isPresent();
  }

  /** False while pods are between their hooks. */
  private boolean take(String schedule, ScheduleSpec spec, String run, List<VolumeRecord> volumes) {
    String name = volumes.size() == 1 ? Backups.nameFor(run, volumes.getFirst()) : run;
    if (spec.target().isEmpty()) {
      if (volumes.size() == 1 && !runs.hasBegun(name)) {
        VolumeRecord volume = volumes.getFirst();
        requireNoPendingSnapshot(volume, schedule, name);
        if (spec.skipUnchanged().isPresent()) {
          if (isUnchanged(schedule, volume)) {
            return true;
          }
          // A retried run may have taken its snapshot before the last writes.
          Detached.of(volume, name)
              .filter(_ -> SnapshotChanges.taken(volume, name, false).isEmpty())
              .ifPresent(it -> detached.put(List.of(schedule, volume.id().value()), it));
        }
      }
      return runs.snapshot(name, volumes);
    } else if (volumes.stream()
        .flatMap(it -> catalog.ofVolume(it.id().value(), spec.target()))
        .filter(it -> it.manifest().schedule().equals(schedule))
        .anyMatch(it -> it.unfinished() && !it.manifest().name().startsWith(run))) {
      throw new RefusedException(
          Kind.WRONG_STATE, "skipped, because the previous backup is still running");
    } else {
      return runs.backUp(
          new Backups.Request(
              name, spec.target(), volumes, schedule, BackupRecord.Options.DEFAULT));
    }
  }

  /**
   * Requests that pile up during an outage would all be taken at once, and expire the older
   * snapshots.
   */
  private static void requireNoPendingSnapshot(VolumeRecord volume, String schedule, String name) {
    if (RunNames.snapshotsOf(schedule, volume)
        .anyMatch(it -> !SnapshotChanges.isTaken(volume, it) && !it.name().equals(name))) {
      throw new RefusedException(
          Kind.WRONG_STATE, "skipped, because the previous snapshot is still pending");
    }
  }

  /**
   * Of an attached volume, the coordinator knows whether it has changed. A detached one would need
   * a coordinator for that, but it cannot change without a new attachment.
   */
  private boolean isUnchanged(String schedule, VolumeRecord volume) {
    if (volume.membership().inUse()) {
      return RunNames.snapshotsOf(schedule, volume)
          .max(Comparator.comparingInt(VolumeSnapshot::number))
          .filter(newest -> repeats.wouldRepeat(volume, newest))
          .isPresent();
    }
    Detached last = detached.getIfPresent(List.of(schedule, volume.id().value()));
    return last != null
        && Detached.of(volume, last.snapshot()).equals(Optional.of(last))
        && SnapshotChanges.taken(volume, last.snapshot(), false).isPresent();
  }

  /** The state in which a detached volume's snapshot was requested. */
  private record Detached(String snapshot, long generation, long sizeBytes) {
    static Optional<Detached> of(VolumeRecord volume, String snapshot) {
      Membership membership = volume.membership();
      return !membership.inUse() && membership.rollback() == 0
          ? Optional.of(new Detached(snapshot, membership.generation(), volume.spec().sizeBytes()))
          : Optional.empty();
    }
  }
}
