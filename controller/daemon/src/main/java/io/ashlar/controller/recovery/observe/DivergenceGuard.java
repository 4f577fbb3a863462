package io.ashlar.controller.recovery.observe;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.directory.health.Observations;
import io.ashlar.controller.directory.health.ObservedReplica;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Durability.Departure;
import io.ashlar.model.Membership;
import io.ashlar.model.NodeId;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Examines a replica that left the in-sync set before automation deletes it, as a coordinator does
 * before it resyncs one (I41). Thread-safe.
 */
public final class DivergenceGuard {
  private static final Logger log = LoggerFactory.getLogger(DivergenceGuard.class);

  private DivergenceGuard() {}

  /** Whether the replica must be kept. If it has diverged, that is recorded for the operator. */
  public static boolean keeps(Cluster cluster, VolumeRecord volume, NodeId node, long incarnation) {
    Optional<Departure> departure = volume.membership().durable().departure(incarnation);
    if (!volume.exists() || departure.isEmpty()) {
      return false;
    }
    Observations observations = cluster.nodes().observations();
    if (departure.get().diverged() || !observations.isCurrent(node)) {
      return true;
    }
    for (ObservedReplica replica : observations.replicasOn(node, volume.id())) {
      if (replica.incarnation() == incarnation && replica.exceeds(departure.get())) {
        record(cluster, volume, node, departure.get());
        return true;
      }
    }
    return false;
  }

  private static void record(Cluster cluster, VolumeRecord volume, NodeId node, Departure left) {
    var stored = cluster.volume(volume.id());
    if (stored.isEmpty()) {
      return;
    }
    Membership now = stored.get().value().membership();
    if (now.durable().departures().contains(left)) {
      Membership next = now.withDurable(now.durable().withDiverged(left.incarnation()));
      if (cluster
          .volumes()
          .swap(stored.get(), stored.get().value().withMembership(next))
          .isPresent()) {
        log.warn("diverged replica kept volume={} node={}", volume.id(), node);
      }
    }
  }
}
