package io.ashlar.controller.protection;

import io.ashlar.controller.metadata.CachedRecords;
import io.ashlar.controller.metadata.ClusterStore.Subscription;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.Periodic;
import io.ashlar.controller.platform.ReconcileLoop;
import io.ashlar.controller.platform.Step;
import io.ashlar.controller.protection.backup.BackupReconciler;
import io.ashlar.controller.protection.backup.BackupSnapshots;
import io.ashlar.controller.protection.hook.Hooks;
import io.ashlar.controller.protection.mirror.MirrorMetrics;
import io.ashlar.controller.protection.mirror.MirrorReconciler;
import io.ashlar.controller.protection.repository.BackupRecords;
import io.ashlar.controller.protection.repository.TargetSync;
import io.ashlar.controller.protection.restore.DrillRunner;
import io.ashlar.controller.protection.restore.RestoreReconciler;
import io.ashlar.controller.protection.rewind.RollbackRunner;
import io.ashlar.controller.protection.standby.FinalBackups;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.RestoreChanges;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.ScheduleRecord;
import io.ashlar.controller.state.backup.TargetRecord;
import io.ashlar.controller.status.health.BackupMetrics;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;

/** Runs the reconcilers of backups, restores, schedules and mirrors while this controller leads. */
public final class BackupLoops {
  private static final Duration SNAPSHOT_WAIT = Duration.ofSeconds(10);

  private static final Predicate<VolumeRecord> MAY_NEED_STEP =
      it -> RestoreChanges.active(it).isPresent() || !it.snapshots().all().isEmpty();

  private final BackupContext context;
  private final BooleanSupplier leads;
  private final BackupSnapshots snapshots;
  private final BackupReconciler backups;
  private final RestoreReconciler restores;
  private final TargetSync targets;
  private final BackupMetrics metrics;
  private final ReconcileLoop backupLoop;
  private final ReconcileLoop volumeLoop;
  private final ReconcileLoop targetLoop;
  private final ReconcileLoop sasLoop;
  private final ReconcileLoop scheduleLoop;
  private final Hooks hooks;
  private final ReconcileLoop hookLoop;
  private final DrillRunner drills;
  private final RollbackRunner rollbacks;
  private final FinalBackups finalBackups;
  private final ReconcileLoop drillLoop;
  private final ReconcileLoop rollbackLoop;
  private final ReconcileLoop withdrawalLoop;
  private final MirrorReconciler mirrors;
  private final MirrorMetrics mirrorMetrics;
  private final ReconcileLoop mirrorLoop;
  private final Periodic periodic;

  public BackupLoops(BackupContext shared, BooleanSupplier leads, Periodic periodic) {
    this.periodic = periodic;
    this.context = shared.waiting(SNAPSHOT_WAIT);
    this.leads = leads;
    BackupWiring wiring = context.wiring();
    rollbacks = wiring.rollbackRunner();
    finalBackups = wiring.finalBackups();
    snapshots = wiring.backupSnapshots();
    backups = wiring.backupReconciler(snapshots);
    restores = wiring.restoreReconciler(snapshots);
    targets = wiring.targetSync();
    metrics = wiring.backupMetrics();
    backupLoop = loop("backup", backups::step);
    volumeLoop = loop("restore", this::stepVolume);
    targetLoop = loop("backup-target", targets::step);
    sasLoop = periodic.loop("sas-expiry", this::readSas);
    hooks = wiring.hooks();
    hookLoop = loop("hook", _ -> hooks.sweep());
    scheduleLoop = loop("schedule", wiring.scheduleRunner(snapshots, hooks, leads)::step);
    drills = wiring.drillRunner();
    drillLoop = loop("drill", _ -> drills.step());
    rollbackLoop = loop("rollback", rollbacks::step);
    withdrawalLoop = loop("final-backup", finalBackups::step);
    mirrors = wiring.mirrorReconciler(snapshots);
    mirrorMetrics = new MirrorMetrics(wiring.mirrors());
    mirrorLoop = loop("mirror", mirrors::step);
    CachedRecords<BackupRecord> records = context.catalog().backups.cached();
    CachedRecords<VolumeRecord> volumes = context.cluster().volumes().cached();
    // New requests begin at once; the scan finds everything else.
    List<Subscription> watches =
        List.of(
            records.onChange(key -> {
              if (context.catalog().isLoaded()) {
                records
                    .get(key)
                    .filter(it -> it.value().busy() && !it.value().attempt().started())
                    .ifPresent(_ -> backupLoop.kick(key));
              }
            }),
            volumes.onChange(key ->
                volumes
                    .get(key)
                    .flatMap(it -> RestoreChanges.active(it.value()))
                    .ifPresent(_ -> volumeLoop.kick(key))));
    watches.forEach(watch -> periodic.onClose(watch::close));
  }

  private ReconcileLoop loop(String name, Function<String, Step> step) {
    return periodic.loop(name, key -> isActive() ? step.apply(key) : Step.DONE);
  }

  private boolean isActive() {
    return leads.getAsBoolean()
        && context.catalog().isLoaded()
        && context.cluster().nodes().hasFirstHeartbeats();
  }

  /** To be called every second. Reads only caches. */
  public void scan() {
    if (context.catalog().isLoaded()) {
      context
          .catalog()
          .sasExpiries
          .due(context.catalog().targets.cached().all(), context.cluster().platform().nanos())
          .forEach(sasLoop::kick);
      targets.forgetDeletedTargets();
    }
    if (!isActive()) {
      mirrors.forget();
      return;
    }
    BackupRecords catalog = context.catalog();
    List<Versioned<TargetRecord>> due =
        catalog.targets.cached().all().stream().filter(targets::wanted).toList();
    List<Versioned<ScheduleRecord>> schedules = catalog.schedules.cached().all();
    due.forEach(it -> targetLoop.kick(it.key()));
    schedules.forEach(it -> scheduleLoop.kick(it.key()));
    catalog.backups.cached().all().stream()
        .filter(it -> backups.wanted(it.value()))
        .forEach(it -> backupLoop.kick(it.key()));
    context.cluster().volumes().cached().where(MAY_NEED_STEP).stream()
        .filter(it -> restores.wanted(it.value()) || !snapshots.unneeded(it.value()).isEmpty())
        .forEach(it -> volumeLoop.kick(it.key()));
    rollbacks.active().forEach(rollbackLoop::kick);
    finalBackups.outdated().forEach(withdrawalLoop::kick);
    mirrors.due().forEach(mirrorLoop::kick);
    if (hooks.wantsSweep()) {
      hookLoop.kick("all");
    }
    if (drills.wanted()) {
      drillLoop.kick("all");
    }
  }

  private Step readSas(String target) {
    BackupRecords catalog = context.catalog();
    catalog
        .targets
        .cached()
        .get(target)
        .ifPresent(it ->
            catalog.sasExpiries.read(
                it, context.credentials(), context.cluster().platform().nanos()));
    return Step.DONE;
  }

  private Step stepVolume(String key) {
    Optional<Versioned<VolumeRecord>> volume =
        context
            .cluster()
            .volumes()
            .cached()
            .get(key)
            .filter(it -> context.cluster().isVerified(it.value()));
    volume.ifPresent(it -> snapshots.release(it.value()));
    return volume.filter(it -> restores.wanted(it.value())).map(restores::step).orElse(Step.DONE);
  }

  public void refreshMetrics() {
    if (isActive()) {
      metrics.refreshSelection();
    } else {
      metrics.forgetSelection();
    }
  }

  /** In Prometheus' text format. */
  public String scrape() {
    return isActive() ? metrics.scrape() + mirrorMetrics.scrape() : "";
  }
}
