package io.ashlar.controller.internal.schedule;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.ashlar.controller.backup.Backups;
import io.ashlar.controller.backup.Catalog;
import io.ashlar.controller.backup.Schedules;
import io.ashlar.controller.backup.internal.Movers;
import io.ashlar.controller.internal.standby.MirrorHolds;
import io.ashlar.controller.internal.standby.MirrorMembers;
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
import io.ashlar.controller.state.internal.Counters;
import io.ashlar.controller.state.internal.Rewind;
import io.ashlar.controller.state.internal.VolumeHistory;
import io.ashlar.model.Membership;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Runs schedules and applies their retention. A run is named after the time it was due, so
 * repeating it after a crash creates nothing twice. Missed runs collapse into one.
 */
public final class ScheduleRunner {

  private static final String NO_VOLUME = "it selects no volume";
  private static final String UNKNOWN_VOLUME = "no such volume: ";
  private static final Duration RETRY_WINDOW = Duration.ofMinutes(5);

  /** Retention is applied at every run, and this often in between. */
  private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(10);

  /** Between the runs after a rewind, if one fails. */
  private static final Duration EXTRA_RUN_INTERVAL = Duration.ofMinutes(5);

  private final Cluster cluster;
  private final Catalog catalog;
  private final RepeatedSnapshots repeats;

  private final ScheduleExpiry scheduleExpiry;
  private final Schedules schedules;
  private final HookedRuns runs;
  private final HookLanes lanes;
  private final MirrorMembers mirrorMembers;
  private final Map<String, OpenRun> open = new ConcurrentHashMap<>();
  private final Map<String, ExtraRun> extraRuns = new ConcurrentHashMap<>();
  private final Map<String, Long> expiredMillis = new ConcurrentHashMap<>();

  /** By schedule and volume. Losing an entry costs one more snapshot. */
  private final Cache<List<String>, Detached> detached =
      CacheBuilder.newBuilder().maximumSize(100_000).build();

  public ScheduleRunner(
      Cluster cluster,
      Catalog catalog,
      RepeatedSnapshots repeats,
      ScheduleExpiry scheduleExpiry,
      Schedules schedules,
      HookedRuns runs,
      HookLanes lanes,
      MirrorMembers mirrorMembers) {
    this.cluster = cluster;
    this.catalog = catalog;
    this.repeats = repeats;

    this.scheduleExpiry = scheduleExpiry;
    this.schedules = schedules;
    this.runs = runs;
    this.lanes = lanes;
    this.mirrorMembers = mirrorMembers;
  }

  /** Whether its last run missed volumes that it names, or found none. */
  public static boolean lacksVolumes(ScheduleRecord schedule) {
    return schedule.message().equals(NO_VOLUME) || schedule.message().startsWith(UNKNOWN_VOLUME);
  }

  public Step step(String name) {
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
              .or(() -> dueAfterRewind(name, schedule, now))
              .map(due -> run(name, schedule, due, now))
              .orElse(schedule);
      if (!schedule.spec().suspend()
          && (!next.sinceMillis().equals(schedule.sinceMillis())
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

  /**
   * A run outside the schedule's times, for the rewinds up to that time.
   *
   * @param wanted false if the schedule selects none of their volumes
   */
  private record ExtraRun(long rewindMillis, long dueMillis, boolean wanted) {}

  /** A mirror's standbys hold discarded data from a rewind until the next backup. */
  private Optional<Long> dueAfterRewind(String name, ScheduleRecord schedule, long now) {
    ScheduleSpec spec = schedule.spec();
    ExtraRun last = extraRuns.get(name);
    if (spec.suspend()) {
      return Optional.empty();
    }
    if (last != null
        && last.wanted
        && last.dueMillis > schedule.sinceMillis()
        && last.dueMillis <= now) {
      return Optional.of(last.dueMillis); // it has not ended yet
    }
    List<VolumeRecord> rewound = mirrorMembers.rewoundSinceBackup(spec.target());
    if (rewound.isEmpty()) {
      extraRuns.remove(name);
      return Optional.empty();
    }
    long rewindMillis =
        rewound.stream()
            .mapToLong(it -> VolumeHistory.of(it).reversions().getLast().atMillis())
            .max()
            .orElseThrow();
    boolean triedLately =
        last != null
            && last.rewindMillis == rewindMillis
            && now - last.dueMillis < EXTRA_RUN_INTERVAL.toMillis();
    // Runs are named by the second.
    boolean ranThisSecond = now / 1000 <= schedule.sinceMillis() / 1000;
    if (triedLately || ranThisSecond || rewound.stream().anyMatch(ScheduleRunner::isRewinding)) {
      return Optional.empty();
    }
    List<VolumeId> selected = schedules.matching(spec).stream().map(VolumeRecord::id).toList();
    boolean wanted = rewound.stream().anyMatch(it -> selected.contains(it.id()));
    extraRuns.put(name, new ExtraRun(rewindMillis, now, wanted));
    return wanted ? Optional.of(now) : Optional.empty();
  }

  private static boolean isRewinding(VolumeRecord volume) {
    return volume.membership().rollback() != 0 || Rewind.unfinished(volume).isPresent();
  }

  private ScheduleRecord run(String name, ScheduleRecord schedule, long due, long now) {
    ScheduleSpec spec = schedule.spec();
    List<VolumeRecord> matching = schedules.matching(spec);
    if (matching.isEmpty()) {
      return schedule.ran(now).withMessage(NO_VOLUME);
    }
    List<VolumeRecord> volumes = Schedules.takeable(matching);
    if (volumes.isEmpty()
        || (!spec.target().isEmpty()
            && volumes.stream().anyMatch(it -> MirrorHolds.isBeingDemoted(catalog, it)))
        || (spec.group() && matching.stream().anyMatch(ScheduleRunner::isSwitching))) {
      return schedule.ran(now).withMessage("");
    }
    List<String> problems = new ArrayList<>();
    Schedules.unknown(spec, matching).forEach(it -> problems.add(UNKNOWN_VOLUME + it));
    OpenRun run =
        open.compute(
            name,
            (_, old) ->
                old != null && old.due == due && old.spec.equals(spec) && old.startedMillis <= now
                    ? old
                    : new OpenRun(name, spec, due, now));
    List<String> waiting = new ArrayList<>();
    boolean retry = false;
    for (List<VolumeRecord> group :
        spec.group() ? List.of(volumes) : volumes.stream().map(List::of).toList()) {
      try {
        if (!run.advance(group)) {
          waiting.add(group.getFirst().spec().name() + ": its hooks are still running");
        }
      } catch (RefusedException refused) {
        problems.add(group.getFirst().spec().name() + ": " + refused.getMessage());
        retry |= Movers.isTransient(refused);
      }
    }
    // The run stays due meanwhile, so that the next leader would repeat it.
    if (!waiting.isEmpty() && now < run.nextMillis()) {
      return schedule;
    }
    problems.addAll(waiting);
    ScheduleRecord next =
        schedule.withMessage(problems.stream().limit(3).collect(Collectors.joining("; ")));
    if (retry && now < Math.min(spec.times().nextMillis(due), due + RETRY_WINDOW.toMillis())) {
      return next;
    }
    open.remove(name);
    return next.ran(waiting.isEmpty() && run.hooked.isEmpty() ? now : run.startedMillis);
  }

  /** The progress of a run that is due. Losing it costs only repeated, idempotent requests. */
  private final class OpenRun {
    final String schedule;
    final ScheduleSpec spec;
    final long due;
    final long startedMillis;
    final Set<String> taken = new HashSet<>();
    final Map<String, HookLanes.Lane> hooked = new HashMap<>();

    OpenRun(String schedule, ScheduleSpec spec, long due, long startedMillis) {
      this.schedule = schedule;
      this.spec = spec;
      this.due = due;
      this.startedMillis = startedMillis;
    }

    long nextMillis() {
      return spec.times().nextMillis(startedMillis);
    }

    /** False while the volumes' hooks run, also those of an earlier run. */
    boolean advance(List<VolumeRecord> volumes) {
      String key = spec.group() ? schedule : schedule + "/" + volumes.getFirst().id();
      if (lanes.isRunning(key)) {
        return false;
      }
      if (hooked.containsKey(key)) {
        requireSuccess(key);
      } else if (!taken.contains(key)) {
        Optional<BooleanSupplier> work = take(schedule, spec, due, volumes);
        if (work.isPresent()) {
          // A group may span namespaces, so it waits for the slots of none.
          String namespace = spec.group() ? "/" + key : Hooks.namespaceOf(volumes.getFirst());
          hooked.put(key, lanes.start(key, namespace, work.get()));
          return false;
        }
        taken.add(key);
      }
      return true;
    }

    private void requireSuccess(String key) {
      try {
        hooked.get(key).requireSuccess();
      } catch (RuntimeException failed) {
        if (Movers.isTransient(failed) || !(failed instanceof RefusedException)) {
          hooked.remove(key);
        }
        throw failed;
      }
    }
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

  /** Returns the work that is left, if the volumes have hooks. */
  private Optional<BooleanSupplier> take(
      String schedule, ScheduleSpec spec, long due, List<VolumeRecord> volumes) {
    String run = RunNames.of(schedule, due);
    Duration interval = Duration.ofMillis(spec.times().nextMillis(due) - due);
    String name = volumes.size() == 1 ? Backups.nameFor(run, volumes.getFirst()) : run;
    if (spec.target().isEmpty()) {
      volumes.forEach(Counters::requireBackgroundWork);
      if (volumes.size() == 1 && !runs.hasBegun(name)) {
        VolumeRecord volume = volumes.getFirst();
        requireNoPendingSnapshot(volume, schedule, name);
        if (spec.skipUnchanged().isPresent()) {
          if (isUnchanged(schedule, volume)) {
            return Optional.empty();
          }
          // A retried run may have taken its snapshot before the last writes.
          Detached.of(volume, name)
              .filter(_ -> SnapshotChanges.taken(volume, name, false).isEmpty())
              .ifPresent(it -> detached.put(List.of(schedule, volume.id().value()), it));
        }
      }
      return runs.snapshot(name, volumes, interval);
    } else if (volumes.stream()
        .flatMap(it -> catalog.ofVolume(it.id().value(), spec.target()))
        .filter(it -> it.manifest().schedule().equals(schedule))
        .anyMatch(it -> it.unfinished() && !it.manifest().name().startsWith(run))) {
      throw new RefusedException(
          Kind.WRONG_STATE, "skipped, because the previous backup is still running");
    } else {
      return runs.backUp(
          new Backups.Request(name, spec.target(), volumes, schedule, BackupRecord.Options.DEFAULT),
          interval);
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
