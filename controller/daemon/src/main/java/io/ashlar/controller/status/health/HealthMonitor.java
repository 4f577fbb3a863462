package io.ashlar.controller.status.health;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.directory.health.VolumeHealth;
import io.ashlar.controller.platform.orchestrator.Events;
import io.ashlar.controller.recovery.observe.ChangedVolumes;
import io.ashlar.controller.state.HealthReport;
import io.ashlar.controller.state.VolumeFault;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSummary.State;
import io.ashlar.env.Clock;
import io.ashlar.model.VolumeId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Publishes changes of volume health as events and status. Runs on the leader, in one thread. */
public final class HealthMonitor implements AutoCloseable {
  private final Cluster cluster;
  private final Events events;
  private final ChangedVolumes changes;
  private final BiConsumer<String, HealthReport> status;
  private final Map<String, Reported> reported = new HashMap<>();

  /** A name can be reused by a new volume. */
  private record Reported(VolumeId volume, HealthReport health) {}

  public HealthMonitor(
      Cluster cluster, Events events, BiConsumer<String, HealthReport> status, Clock clock) {
    this.cluster = cluster;
    this.events = events;
    this.changes = new ChangedVolumes(cluster, clock);
    this.status = status;
  }

  public void step() {
    if (cluster.nodes().isLivenessKnown()) {
      changes.forEach((key, record) ->
          record.ifPresentOrElse(it -> publish(key, it), () -> reported.remove(key)));
    }
  }

  private void publish(String key, VolumeRecord record) {
    VolumeHealth health = cluster.health().assess(record);
    HealthReport now = health.report();
    boolean lost = now.has(VolumeFault.Kind.DATA_LOST);
    if (health.awaitingReports() && !lost && !now.impaired()) {
      return; // every restart of a daemon would raise two events for each of its volumes
    }
    if (record.visible() && (lost || now.state() != State.FENCING)) {
      Optional<HealthReport> before =
          Optional.ofNullable(reported.put(key, new Reported(record.id(), now)))
              .filter(old -> old.volume.equals(record.id()))
              .map(Reported::health);
      HealthTransitions.between(before, now, health.awaitingReports())
          .forEach(notice -> events.volume(record.id(), notice));
    }
    status.accept(key, now); // last: a failure here must not repeat events
  }

  @Override
  public void close() {
    changes.close();
  }
}
