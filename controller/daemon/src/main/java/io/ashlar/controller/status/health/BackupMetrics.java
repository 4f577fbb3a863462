package io.ashlar.controller.status.health;

import io.ashlar.backup.Manifest;
import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.protection.drill.DrillState;
import io.ashlar.controller.protection.drill.Drills;
import io.ashlar.controller.protection.repository.BackupRecords;
import io.ashlar.controller.protection.schedule.Schedules;
import io.ashlar.controller.protection.standby.follow.Standby;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.ClaimState;
import io.ashlar.controller.state.Restore;
import io.ashlar.controller.state.RestoreChanges;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.Cron;
import io.ashlar.controller.state.backup.ScheduleRecord;
import io.ashlar.controller.state.backup.ScheduleSpec;
import io.ashlar.controller.state.backup.TargetRecord;
import io.ashlar.model.VolumeId;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The age and condition of backups and standby volumes. */
public final class BackupMetrics {
  private final Cluster cluster;
  private final BackupRecords catalog;
  private final Drills drills;
  private final Schedules schedules;
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final MultiGauge age =
      gauge("ashlar.backup.age.seconds", "Time since the snapshot of a volume's last good backup");
  private final MultiGauge overdue =
      gauge(
          "ashlar.backup.overdue.seconds",
          "Time since a volume's second scheduled run without a good backup");
  private final MultiGauge available =
      gauge("ashlar.backup.target.available", "1 if the last listing of a backup target succeeded");
  private final MultiGauge standby =
      gauge(
          "ashlar.standby.age.seconds",
          "Time since the snapshot of the backup that a standby holds");
  private final MultiGauge standbyOverdue =
      gauge(
          "ashlar.standby.overdue.seconds",
          "Time for which a standby has been older than its source's backup interval allows");
  private final MultiGauge standbyStuck =
      gauge("ashlar.standby.stuck", "1 if a standby cannot apply newer backups");
  private final MultiGauge damaged =
      gauge("ashlar.backups.damaged", "Backups of a volume that need a missing or corrupt object");

  private final MultiGauge proven =
      gauge(
          "ashlar.drill.proven.age.seconds", "Time since a backup of a volume last passed a drill");
  private final MultiGauge drillFailed =
      gauge("ashlar.drill.failed", "1 if a volume's last drill failed");
  private final MultiGauge drillOverdue =
      gauge("ashlar.drill.overdue", "1 if two drills were due since a volume last passed one");

  /** When each was first seen, which stands in for the last backup of a volume that has none. */
  private volatile Map<Scheduled, Long> scheduled = Map.of();

  private record Scheduled(String name, ScheduleSpec spec, VolumeId volume) {}

  public BackupMetrics(Cluster cluster, BackupRecords catalog, Drills drills, Schedules schedules) {
    this.cluster = cluster;
    this.catalog = catalog;
    this.drills = drills;
    this.schedules = schedules;
  }

  private MultiGauge gauge(String name, String description) {
    return MultiGauge.builder(name).description(description).register(registry);
  }

  /** May list claims, which a scrape must not wait for. */
  public void refreshSelection() {
    Map<Scheduled, Long> next = new HashMap<>();
    for (Versioned<ScheduleRecord> schedule : catalog.schedules.cached().all()) {
      ScheduleSpec spec = schedule.value().spec();
      if (!spec.target().isEmpty() && schedule.value().dueMillis().isPresent()) {
        schedules.select(spec).stream()
            .map(it -> new Scheduled(schedule.key(), spec, it.id()))
            .forEach(
                it -> next.put(it, scheduled.getOrDefault(it, cluster.platform().epochMillis())));
      }
    }
    scheduled = next;
  }

  /** This controller does not lead. */
  public void forgetSelection() {
    scheduled = Map.of();
  }

  public synchronized String scrape() {
    List<Row<?>> ages = new ArrayList<>();
    List<Row<?>> standbys = new ArrayList<>();
    List<Versioned<TargetRecord>> targets = catalog.targets.cached().all();
    cluster.volumes().cached().values().stream()
        .filter(VolumeRecord::visible)
        .forEach(volume -> {
          targets.forEach(target ->
              lastGood(volume, target.key())
                  .ifPresent(it -> ages.add(since(tags(volume).and("target", target.key()), it))));
          RestoreChanges.unfinished(volume)
              .filter(Restore::follows)
              .flatMap(Restore::applied)
              .ifPresent(it -> standbys.add(since(tags(volume), it.createdMillis())));
        });
    List<Row<?>> late = new ArrayList<>();
    scheduled.forEach((it, seen) ->
        cluster
            .cachedVolume(it.volume().value())
            .ifPresent(volume -> late.add(overdue(it, volume, seen))));
    age.register(ages, true);
    standby.register(standbys, true);
    overdue.register(late, true);
    available.register(
        targets.stream()
            .<Row<?>>map(it -> Row.of(Tags.of("target", it.key()), it.value().available() ? 1 : 0))
            .toList(),
        true);
    registerDamage();
    registerDrills();
    registerStandbys(cluster.platform().epochMillis());
    return registry.scrape();
  }

  /** Labelled from the newest manifest, since the volume may be gone or in another cluster. */
  private void registerDamage() {
    List<Row<?>> rows = new ArrayList<>();
    catalog.backups.cached().values().stream()
        .collect(Collectors.groupingBy(it -> List.of(it.volumeId(), it.target())))
        .values()
        .forEach(backups -> {
          BackupRecord newest =
              Collections.max(backups, Comparator.comparingInt(BackupRecord::snapshot));
          Manifest.Volume source = newest.manifest().volume();
          rows.add(
              Row.of(
                  tags(source.id(), source.name(), source.namespace(), source.claim())
                      .and("target", newest.target()),
                  backups.stream().filter(BackupRecord::damaged).count()));
        });
    damaged.register(rows, true);
  }

  private void registerDrills() {
    List<Row<?>> ages = new ArrayList<>();
    List<Row<?>> failed = new ArrayList<>();
    List<Row<?>> late = new ArrayList<>();
    for (DrillState state : drills.states()) {
      Tags tags =
          tags(state.volume()).and("target", state.spec().target(), "schedule", state.schedule());
      state.provenMillis().ifPresent(it -> ages.add(since(tags, it)));
      failed.add(Row.of(tags, state.failure().isPresent() ? 1 : 0));
      late.add(Row.of(tags, state.overdue() ? 1 : 0));
    }
    proven.register(ages, true);
    drillFailed.register(failed, true);
    drillOverdue.register(late, true);
  }

  private void registerStandbys(long nowMillis) {
    List<Row<?>> late = new ArrayList<>();
    List<Row<?>> stuck = new ArrayList<>();
    for (VolumeRecord volume : cluster.volumes().cached().values()) {
      Optional<Standby> following = Standby.of(catalog, volume);
      if (following.isPresent()) {
        late.add(Row.of(tags(volume), following.get().overdue(nowMillis).toSeconds()));
        stuck.add(Row.of(tags(volume), following.get().obstacle().isPresent() ? 1 : 0));
      } else if (volume.visible()
          && RestoreChanges.unfinished(volume).filter(Restore::follows).isPresent()) {
        stuck.add(Row.of(tags(volume), 1)); // its metadata was recovered
      }
    }
    standbyOverdue.register(late, true);
    standbyStuck.register(stuck, true);
  }

  private Row<?> overdue(Scheduled schedule, VolumeRecord volume, long seenMillis) {
    String target = schedule.spec().target();
    long last =
        lastGood(volume, target)
            .orElseGet(() ->
                catalog
                    .ofVolume(volume.id().value(), target)
                    .map(BackupRecord::createdMillis)
                    .reduce(seenMillis, Math::min));
    Cron times = schedule.spec().times();
    return since(
        tags(volume).and("target", target, "schedule", schedule.name()),
        times.nextMillis(times.nextMillis(last)));
  }

  private Optional<Long> lastGood(VolumeRecord volume, String target) {
    return catalog
        .newest(volume.id().value(), target, BackupRecord::good)
        .map(BackupRecord::createdMillis);
  }

  private Row<?> since(Tags tags, long millis) {
    return Row.of(tags, Math.max(0, cluster.platform().epochMillis() - millis) / 1000);
  }

  private static Tags tags(VolumeRecord volume) {
    Optional<ClaimState> claim = volume.spec().claim();
    return tags(
        volume.id().value(),
        volume.spec().name(),
        claim.map(ClaimState::namespace).orElse(""),
        claim.map(ClaimState::name).orElse(""));
  }

  private static Tags tags(String volume, String name, String namespace, String claim) {
    return Tags.of("volume", volume, "name", name, "namespace", namespace, "claim", claim);
  }
}
