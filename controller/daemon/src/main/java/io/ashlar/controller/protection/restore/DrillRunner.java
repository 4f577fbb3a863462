package io.ashlar.controller.protection.restore;

import io.ashlar.backup.Manifest;
import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.cluster.request.Deadline;
import io.ashlar.controller.cluster.request.VolumeUses;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.Step;
import io.ashlar.controller.protection.drill.DrillState;
import io.ashlar.controller.protection.drill.Drills;
import io.ashlar.controller.protection.repository.BackupRecords;
import io.ashlar.controller.protection.repository.Manifests;
import io.ashlar.controller.protection.repository.Movers;
import io.ashlar.controller.protection.repository.TargetCredentials;
import io.ashlar.controller.protection.restore.volume.RestoreVolumes;
import io.ashlar.controller.state.Attempt;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.Drill;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.Restore;
import io.ashlar.controller.state.RestoreChanges;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.volume.SizeRange;
import io.ashlar.controller.volume.VolumeRequest;
import io.ashlar.controller.volume.VolumeService;
import io.ashlar.model.DiskClass;
import io.ashlar.model.VolumeParameter;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Starts and ends restore drills. The cluster has one scratch volume at a time, which {@link
 * RestoreReconciler} fills and has checked. A scratch volume without a running drill is deleted, so
 * no crash or deletion can leak one.
 */
public final class DrillRunner {
  private static final Duration PLAN_INTERVAL = Duration.ofSeconds(5);
  private static final Duration CREATION_TIMEOUT = Duration.ofMinutes(10);
  private static final Duration TIMEOUT_PER_TIB = Duration.ofHours(24);

  /** Outlasts a restart of a node. */
  private static final int INTERRUPTIONS_MAX = 10;

  private static final Predicate<VolumeRecord> SCRATCH =
      it -> RestoreChanges.isScratch(it) && !it.deleted();

  private final Cluster cluster;
  private final BackupRecords catalog;
  private final Movers movers;
  private final TargetCredentials credentials;
  private final VolumeService volumeService;
  private final Supplier<Deadline> deadlines;
  private final Drills drills;
  private final RestoreVolumes restores;
  private volatile long plannedMillis;

  public DrillRunner(
      Cluster cluster,
      BackupRecords catalog,
      Movers movers,
      TargetCredentials credentials,
      VolumeService volumeService,
      Supplier<Deadline> deadlines,
      Drills drills,
      RestoreVolumes restores) {
    this.cluster = cluster;
    this.catalog = catalog;
    this.movers = movers;
    this.credentials = credentials;
    this.volumeService = volumeService;
    this.deadlines = deadlines;
    this.drills = drills;
    this.restores = restores;
  }

  public boolean wanted() {
    return catalog.schedules.cached().values().stream()
            .anyMatch(it -> it.spec().drill().isPresent())
        || !running().isEmpty()
        || !scratchVolumes().isEmpty();
  }

  /** Oldest first. */
  private List<BackupRecord> running() {
    return catalog.backups.cached().values().stream()
        .filter(BackupRecord::drilling)
        .sorted(
            Comparator.comparingLong((BackupRecord it) -> drill(it).startedMillis())
                .thenComparing(BackupRecord::id))
        .toList();
  }

  private static Drill drill(BackupRecord backup) {
    return backup.drill().orElseThrow();
  }

  private List<VolumeRecord> scratchVolumes() {
    return cluster.volumes().cached().where(SCRATCH).stream().map(Versioned::value).toList();
  }

  private static String backupOf(VolumeRecord scratch) {
    return RestoreChanges.of(scratch).source().id();
  }

  public Step step() {
    List<BackupRecord> running = running();
    Optional<BackupRecord> restoring =
        running.stream().filter(it -> drill(it).restores()).findFirst();
    Optional<VolumeRecord> scratch = Optional.empty();
    for (VolumeRecord volume : scratchVolumes()) {
      if (restoring.filter(it -> it.id().equals(backupOf(volume))).isPresent()) {
        scratch = Optional.of(volume);
      } else {
        discard(volume);
      }
    }
    for (BackupRecord backup : running) {
      outcome(backup).ifPresent(problem -> drills.end(backup.id(), problem));
    }
    if (restoring.isPresent()) {
      advance(restoring.get(), scratch);
    }
    if (Math.abs(cluster.platform().epochMillis() - plannedMillis) >= PLAN_INTERVAL.toMillis()) {
      plannedMillis = cluster.platform().epochMillis();
      beginDue(restoring.isEmpty() && scratchVolumes().isEmpty());
    }
    return Step.DONE;
  }

  /** What the backup's record alone decides: an empty text for a pass. */
  private Optional<String> outcome(BackupRecord backup) {
    if (!drill(backup).restores() && backup.verification() == BackupRecord.Verification.PASSED) {
      return Optional.of("");
    }
    if (backup.damaged()) {
      return Optional.of("it is damaged: " + backup.problem());
    }
    if (!drill(backup).restores() && backup.verification() != BackupRecord.Verification.RUNNING) {
      return Optional.of("it could not be verified: " + backup.problem());
    }
    Duration timeout =
        TIMEOUT_PER_TIB.multipliedBy(1 + (backup.manifest().snapshot().sizeBytes() >> 40));
    return isOlderThan(backup, timeout)
        ? Optional.of("the drill did not finish within %d hours".formatted(timeout.toHours()))
        : Optional.empty();
  }

  private boolean isOlderThan(BackupRecord backup, Duration limit) {
    return cluster.platform().epochMillis() - drill(backup).startedMillis() > limit.toMillis();
  }

  private void advance(BackupRecord backup, Optional<VolumeRecord> scratch) {
    if (scratch.isPresent()) {
      VolumeRecord volume = scratch.get();
      Attempt attempt = RestoreChanges.of(volume).attempt();
      if (RestoreChanges.isStale(volume) || !cluster.isVerified(volume)) {
        discard(volume); // and begin again
      } else if (attempt.stuck() || attempt.failures() > INTERRUPTIONS_MAX) {
        drills.end(backup.id(), "it could not be restored: " + attempt.message());
      }
      return;
    }
    try {
      createScratch(backup);
    } catch (RefusedException | IllegalArgumentException refused) {
      if (!Movers.isTransient(refused) || isOlderThan(backup, CREATION_TIMEOUT)) {
        drills.end(backup.id(), "its scratch volume could not be created: " + refused.getMessage());
      }
    }
  }

  private void createScratch(BackupRecord backup) {
    Manifest.Volume source = backup.manifest().volume();
    String keySecret = drills.keySecretOf(backup);
    VolumeRequest request =
        VolumeRequest.of(
            "drill-" + backup.id(),
            SizeRange.atLeast(backup.manifest().snapshot().sizeBytes()),
            VolumeUses.block(VolumeUses.SINGLE_NODE_WRITER),
            Map.of(
                VolumeParameter.REPLICAS.key(),
                "0",
                VolumeParameter.FAILURE_MODE.key(),
                "soft",
                VolumeParameter.DISK_CLASS.key(),
                cluster
                    .cachedVolume(source.id())
                    .map(it -> it.spec().diskClass())
                    .orElse(DiskClass.DEFAULT)));
    var _ =
        restores.create(
            request.withSecrets(credentials.secret(keySecret)),
            backup,
            Restore.begin(
                new Restore.Source(backup.id(), backup.target(), source.id(), keySecret, false),
                Restore.Phase.DRILL),
            Manifests.basicParameters(backup.manifest()),
            deadlines.get());
  }

  /** The job ends first: a file system check would hang on the device of a deleted volume. */
  private void discard(VolumeRecord scratch) {
    try {
      if (movers.cancel(RestoreChanges.of(scratch).attempt())) {
        volumeService.deleteEvenIfStale(
            scratch.id().value(), OptionalLong.empty(), deadlines.get());
      }
    } catch (RefusedException refused) {
      if (!Movers.isTransient(refused)) {
        throw refused;
      }
    }
  }

  /** The volume that has waited longest for a drill comes first. */
  private void beginDue(boolean mayRestore) {
    List<DrillState> due =
        drills.states().stream()
            .filter(it -> it.due().isPresent())
            .sorted(Comparator.comparing(it -> it.last().map(Drill::finishedMillis).orElse(0L)))
            .toList();
    for (String mode : List.of(Drill.VERIFY, Drill.MOUNT, Drill.RESTORE)) {
      due.stream()
          .filter(it -> it.spec().drill().equals(Optional.of(mode)))
          .limit(!mode.equals(Drill.RESTORE) ? due.size() : mayRestore ? 1 : 0)
          .forEach(it -> drills.begin(it.due().orElseThrow(), mode));
    }
  }
}
