package io.ashlar.controller.health;

import io.ashlar.controller.orchestrator.Events;
import io.ashlar.controller.reconcile.Cluster;
import io.ashlar.controller.reconcile.ScanSkipper;
import io.ashlar.controller.state.HealthReport;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSummary.State;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.model.VolumeId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Publishes changes of volume health as events and status. Runs on the leader, in one thread. */
public final class HealthMonitor {
  private final Cluster cluster;
  private final Events events;
  private final ScanSkipper skipper;
  private final BiConsumer<String, HealthReport> status;
  private Map<VolumeId, HealthReport> reported = Map.of();

  /**
   * @param status called with every volume's key at every scan; rewrites a status that is outdated
   */
  public HealthMonitor(Cluster cluster, Events events, BiConsumer<String, HealthReport> status) {
    this.cluster = cluster;
    this.events = events;
    this.skipper = new ScanSkipper(cluster, System::nanoTime);
    this.status = status;
  }

  public void step() {
    if (cluster.nodes().isLivenessKnown()) {
      skipper.run(this::scan);
    }
  }

  private boolean scan(List<Versioned<VolumeRecord>> volumes) {
    Map<VolumeId, HealthReport> next = new HashMap<>();
    Map<String, HealthReport> byKey = new LinkedHashMap<>();
    for (Versioned<VolumeRecord> volume : volumes) {
      VolumeRecord record = volume.value();
      HealthReport now = cluster.health().of(record);
      Optional<HealthReport> before = Optional.ofNullable(reported.get(record.id()));
      byKey.put(volume.key(), now);
      if (!record.visible() || now.state() == State.FENCING) {
        before.ifPresent(old -> next.put(record.id(), old));
        continue;
      }
      next.put(record.id(), now);
      if (!before.equals(Optional.of(now))) {
        HealthTransitions.between(before, now)
            .forEach(notice -> events.volume(record.id(), notice));
      }
    }
    reported = next;
    byKey.forEach(status); // last: a failure here must not repeat events
    return true;
  }
}
