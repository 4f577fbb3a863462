package io.ashlar.controller.volume;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.directory.AgentException;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.Step;
import io.ashlar.controller.platform.orchestrator.Events;
import io.ashlar.controller.state.ContentSource;
import io.ashlar.controller.state.RestoreChanges;
import io.ashlar.controller.state.SnapshotChanges;
import io.ashlar.controller.state.VolumeKeys;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.CoordinatorRef;
import io.ashlar.model.Member;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes a volume in crash-safe order: replica tombstones, reachable replicas, then the record.
 * The tombstone of an unreachable replica stays until its node returns. Runs on the volume's
 * reconcile thread.
 */
public final class DeletionReconciler {
  private static final Logger log = LoggerFactory.getLogger(DeletionReconciler.class);
  private static final Duration RETRY = Duration.ofSeconds(1);

  private final Cluster cluster;
  private final Events events;

  public DeletionReconciler(Cluster cluster, Events events) {
    this.events = events;
    this.cluster = cluster;
  }

  public Step step(Versioned<VolumeRecord> volume) {
    VolumeRecord record = volume.value();
    record.membership().coordinator().ifPresent(coordinator -> close(record, coordinator));
    record.replicas().forEach(member -> cluster.tombstones().add(record.id(), member));
    Map<Member, Optional<AgentException>> outcomes =
        cluster.toAll(
            reachable(record),
            member ->
                cluster
                    .agents()
                    .deleteReplica(
                        member.node(), record.id(), member.replica(), member.incarnation()));
    for (Map.Entry<Member, Optional<AgentException>> outcome : outcomes.entrySet()) {
      if (outcome.getValue().isEmpty()) {
        cluster.nodes().observations().replicaDeleted(outcome.getKey().node(), record.id());
        cluster.tombstones().remove(record.id(), outcome.getKey());
      } else if (outcome.getValue().get().kind() == AgentException.Kind.FAILED) {
        return Step.after(RETRY, "%s", outcome.getValue().get().getMessage());
      }
    }
    record.source().ifPresent(this::releaseSource);
    if (cluster.volumes().delete(volume)) {
      log.info("volume deleted volume={} name={}", record.id(), record.spec().name());
      announce(record);
    }
    return Step.AGAIN;
  }

  /**
   * A failed creation, which has a reason, and a drill's scratch volume held no data of their own.
   */
  private void announce(VolumeRecord record) {
    if (!record.operations().deleting().orElseThrow().reason().isEmpty()
        || RestoreChanges.isScratch(record)) {
      return;
    }
    String name = record.spec().name();
    events.formerVolume(
        record.id(),
        name,
        Events.normal(
            "VolumeDestroyed",
            "Volume %s%s was destroyed with its data.",
            name,
            record.spec().claim().map(it -> " of claim " + it.qualifiedName()).orElse("")));
  }

  /**
   * Releases the hidden snapshot taken for this clone, so that a later clone of the same name gets
   * current data.
   */
  private void releaseSource(ContentSource source) {
    VolumeKeys.ofId(source.volume().value())
        .ifPresent(key ->
            cluster
                .volumes()
                .update(key, now -> now.id().equals(source.volume()) ? without(now, source) : now));
  }

  private static VolumeRecord without(VolumeRecord record, ContentSource source) {
    return record
        .snapshots()
        .numbered(source.snapshot())
        .filter(snapshot -> snapshot.hidden() && source.direct())
        .map(snapshot -> SnapshotChanges.going(record, snapshot.number()))
        .orElse(record);
  }

  private List<Member> reachable(VolumeRecord record) {
    return record.replicas().stream()
        .filter(member -> cluster.nodes().isReachable(member.node()))
        .toList();
  }

  /** Best effort: the record already rejects the coordinator. */
  private void close(VolumeRecord record, CoordinatorRef coordinator) {
    if (!cluster.nodes().isReachable(coordinator.node())) {
      return;
    }
    try {
      cluster.agents().closeCoordinator(coordinator.node(), record.id());
    } catch (AgentException failed) {
      log.info("coordinator not closed volume={} error={}", record.id(), failed.getMessage());
    }
  }
}
