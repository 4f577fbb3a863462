package io.ashlar.controller.protection.trash;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.placement.Placement;
import io.ashlar.controller.placement.space.SpaceView;
import io.ashlar.controller.placement.space.TrashSpace;
import io.ashlar.controller.platform.orchestrator.Events;
import io.ashlar.controller.replica.ReplicaAddition;
import io.ashlar.controller.state.CatalogLoad;
import io.ashlar.controller.state.TrashEntry;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSpec;
import io.ashlar.model.FailureMode;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Takes the trash off a node whose recovery catalog is nearly full, and off one that is being
 * drained for good if no other node can take the replicas. One thread of the leader.
 */
public final class TrashEvacuator {
  private final Cluster cluster;
  private final Events events;
  private final TrashSpace trash;

  /** Since when each replica has had nowhere to go. */
  private final Map<Long, Long> strandedAtNanos = new HashMap<>();

  public TrashEvacuator(Cluster cluster, Events events) {
    this.cluster = cluster;
    this.events = events;
    this.trash = cluster.space().trash();
  }

  public void step() {
    List<Versioned<VolumeRecord>> yielding =
        trash.yielding().stream().filter(it -> cluster.isVerified(it.value())).toList();
    Set<Long> stranded = new HashSet<>();
    for (Versioned<VolumeRecord> volume : yielding) {
      Optional<Member> member = stranded(volume.value());
      if (member.isPresent()) {
        stranded.add(member.get().replica());
        long now = cluster.platform().nanos();
        if (now - strandedAtNanos.computeIfAbsent(member.get().replica(), _ -> now)
            >= SpaceView.SETTLE.toNanos()) {
          release(volume, member.get().node());
        }
      }
    }
    strandedAtNanos.keySet().retainAll(stranded);
    if (!yielding.isEmpty()) {
      cluster.nodes().all().forEach(it -> relieveCatalog(it.id(), yielding));
    }
  }

  /** A replica on a draining node that no other node could take, now or once it has returned. */
  private Optional<Member> stranded(VolumeRecord volume) {
    Optional<Member> draining =
        volume.membership().members().stream()
            .filter(it -> cluster.nodes().isDraining(it.node()))
            .findFirst();
    if (draining.isEmpty()) {
      return draining;
    }
    long staying =
        volume.replicas().stream().filter(it -> !cluster.nodes().isDraining(it.node())).count();
    if (staying >= volume.spec().copies()) {
      return Optional.empty();
    }
    Placement.Plan plan = ReplicaAddition.plan(cluster, volume, Set.of());
    boolean awaited =
        plan.rejected().keySet().stream()
            .anyMatch(it ->
                !cluster.nodes().isDraining(it)
                    && volume.membership().memberOn(it).isEmpty()
                    && !cluster.nodes().isReachable(it));
    return plan.chosen().isEmpty() && !awaited ? draining : Optional.empty();
  }

  /** Gives up only the one replica if the volume has others. */
  private void release(Versioned<VolumeRecord> volume, NodeId node) {
    VolumeRecord record = volume.value();
    VolumeSpec spec = record.spec();
    String name = TrashEntry.displayName(record);
    if (spec.replicas() > 0) {
      int fewer = spec.replicas() - 1;
      FailureMode mode =
          spec.failureMode().tolerance() > fewer
              ? new FailureMode(FailureMode.Kind.TOLERATE, fewer)
              : spec.failureMode();
      if (cluster
          .volumes()
          .swap(volume, record.withSpec(spec.withCopies(fewer, mode)))
          .isPresent()) {
        events.node(
            node,
            Events.warning(
                "TrashReplicaDropped",
                "Volume %s in the trash now has replicas=%d, because node %s is being drained and"
                    + " no other node can take its replica.",
                name,
                fewer,
                node));
      }
    } else if (trash.purge(volume)) {
      events.node(
          node,
          Events.warning(
              "TrashPurged",
              "Volume %s was purged from the trash early, because node %s is being drained and no"
                  + " other node can take its only replica.",
              name,
              node));
    }
  }

  private void relieveCatalog(NodeId node, List<Versioned<VolumeRecord>> oldestFirst) {
    CatalogLoad load =
        CatalogLoad.of(
            node,
            cluster.volumesOn(node).stream()
                .map(Versioned::value)
                .filter(VolumeRecord::exists)
                .toList());
    for (Versioned<VolumeRecord> volume : oldestFirst) {
      if (!load.isNearlyFull()) {
        return;
      }
      if (volume.value().membership().memberOn(node).isEmpty()) {
        continue;
      }
      if (!trash.purge(volume)) {
        return;
      }
      load = load.without(volume.value());
      events.node(
          node,
          Events.warning(
              "TrashPurged",
              "Volume %s was purged from the trash early, because the recovery catalog of node %s"
                  + " is nearly full.",
              TrashEntry.displayName(volume.value()),
              node));
    }
  }
}
