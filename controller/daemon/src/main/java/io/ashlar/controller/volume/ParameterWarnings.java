package io.ashlar.controller.volume;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.orchestrator.Events;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.VolumeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Reports parameters that have no effect, once per volume and term of the leader. One thread of the
 * leader.
 */
public final class ParameterWarnings {
  /** Leaves the event queue to more urgent events. */
  private static final int EVENTS_PER_STEP = 50;

  private static final Predicate<VolumeRecord> HAS_WARNINGS = it -> !it.spec().warnings().isEmpty();

  private final Cluster cluster;
  private final Events events;
  private Map<VolumeId, List<String>> reported = Map.of();

  public ParameterWarnings(Cluster cluster, Events events) {
    this.cluster = cluster;
    this.events = events;
  }

  public void step() {
    Map<VolumeId, List<String>> next = new HashMap<>();
    int budget = EVENTS_PER_STEP;
    for (Versioned<VolumeRecord> stored : cluster.volumes().cached().where(HAS_WARNINGS)) {
      VolumeRecord volume = stored.value();
      List<String> warnings = volume.spec().warnings();
      if (warnings.equals(reported.get(volume.id()))) {
        next.put(volume.id(), warnings);
      } else if (volume.visible() && budget > 0) {
        budget--;
        events.volume(
            volume.id(), Events.warning("ParameterIgnored", "%s", String.join(" ", warnings)));
        next.put(volume.id(), warnings);
      }
    }
    reported = next;
  }
}
