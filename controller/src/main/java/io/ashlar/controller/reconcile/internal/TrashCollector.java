package io.ashlar.controller.reconcile.internal;

import io.ashlar.controller.internal.history.DeletionGate;
import io.ashlar.controller.internal.history.RestorePoint;
import io.ashlar.controller.internal.space.ByteText;
import io.ashlar.controller.internal.space.PoolId;
import io.ashlar.controller.internal.space.ReplicaSizes;
import io.ashlar.controller.nodes.NodeStatus;
import io.ashlar.controller.orchestrator.Events;
import io.ashlar.controller.reconcile.Cluster;
import io.ashlar.controller.state.PoolState;
import io.ashlar.controller.state.VolumeKeys;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.internal.TrashEntry;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * Purges the volumes in the trash that have expired, and the oldest ones of a pool in which writes
 * are about to fail. One thread of the leader.
 */
public final class TrashCollector {
  /** After this time a pool's report no longer counts a deleted replica. */
  private static final Duration REPORT_DELAY_MAX = Duration.ofSeconds(3);

  private final Cluster cluster;
  private final Events events;
  private final ReplicaSizes sizes;
  private final WritePressure pressure;

  /** When each volume that is being deleted was last seen with its replicas. */
  private final Map<Freed, Long> freedAtNanos = new HashMap<>();

  /** Space that a pool is about to get back. */
  private record Freed(Member member, VolumeId volume, long bytes) {}

  public TrashCollector(Cluster cluster, Events events) {
    this.cluster = cluster;
    this.events = events;
    this.sizes = ReplicaSizes.observedBy(cluster.nodes());
    this.pressure = new WritePressure(cluster, sizes);
  }

  public void step() {
    long nanos = cluster.platform().nanos();
    freedAtNanos.replaceAll((it, at) -> isBeingDeleted(it) ? nanos : at);
    freedAtNanos.values().removeIf(at -> nanos - at > REPORT_DELAY_MAX.toNanos());
    pressure.forgetOldSamples();
    List<Versioned<VolumeRecord>> purgeable = purgeable();
    if (purgeable.isEmpty()) {
      return;
    }
    long nowMillis = cluster.platform().epochMillis(); // before the gate checks the clock
    DeletionGate gate = new DeletionGate(cluster);
    List<Versioned<VolumeRecord>> kept = new ArrayList<>();
    for (Versioned<VolumeRecord> volume : purgeable) {
      RestorePoint point = RestorePoint.of(volume.value());
      if (nowMillis < volume.value().trash().orElseThrow().expiresMillis()
          || !gate.mayExpire(point)) {
        if (gate.mayYield(point)) {
          kept.add(volume);
        }
      } else if (purge(volume)) {
        events.volume(
            volume.value().id(),
            Events.normal(
                "TrashExpired",
                "Volume %s was purged from the trash, because its time there has ended.",
                TrashEntry.displayName(volume.value())));
      }
    }
    if (!kept.isEmpty()) {
      for (NodeStatus node : cluster.nodes().all()) {
        node.record().pools().stream()
            .filter(pool -> node.reachable() && !pool.failed())
            .forEach(pool -> relieve(node.id(), pool, kept));
      }
    }
  }

  private boolean isBeingDeleted(Freed freed) {
    return VolumeKeys.ofId(freed.volume().value())
        .flatMap(cluster.volumes().cached()::get)
        .filter(it -> it.value().id().equals(freed.volume()))
        .flatMap(_ -> sizes.of(freed.member(), freed.volume()))
        .isPresent();
  }

  private List<Versioned<VolumeRecord>> purgeable() {
    return cluster.volumes().cached().withTerm(TrashEntry.TERM).stream()
        .filter(it -> cluster.isSure(it.value()) && !it.value().trash().orElseThrow().held())
        .sorted(Comparator.comparing(Versioned::value, TrashEntry.OLDEST_FIRST))
        .toList();
  }

  private void relieve(NodeId node, PoolState pool, List<Versioned<VolumeRecord>> oldestFirst) {
    for (Iterator<Versioned<VolumeRecord>> each = oldestFirst.iterator();
        each.hasNext() && isShort(node, pool); ) {
      Versioned<VolumeRecord> volume = each.next();
      long bytes =
          volume.value().membership().members().stream()
              .filter(it -> PoolId.of(it).equals(new PoolId(node, pool.name())))
              .mapToLong(it -> freedBytes(volume.value(), it))
              .sum();
      if (bytes > 0) {
        if (!purge(volume)) {
          return; // it may still be the oldest, so no younger one takes its turn
        }
        each.remove();
        events.node(
            node,
            Events.warning(
                "TrashPurged",
                "Volume %s was purged from the trash early to free %s, because the pool of node %s"
                    + " is %d%% full and writes were about to fail.",
                TrashEntry.displayName(volume.value()),
                ByteText.of(bytes),
                new PoolId(node, pool.name()),
                100 - pool.freeBytes() * 100 / pool.totalBytes()));
      }
    }
  }

  private boolean isShort(NodeId node, PoolState pool) {
    long freed =
        freedAtNanos.keySet().stream()
            .filter(it -> PoolId.of(it.member()).equals(new PoolId(node, pool.name())))
            .mapToLong(Freed::bytes)
            .sum();
    return pressure.shortfall(new PoolId(node, pool.name()), pool) > freed;
  }

  /** Snapshots outlive their volume and keep its replicas, so purging it would free nothing. */
  private long freedBytes(VolumeRecord volume, Member member) {
    return volume.snapshots().all().isEmpty()
        ? sizes.of(member, volume.id()).map(ReplicaSizes.Size::atMostBytes).orElse(0L)
        : 0;
  }

  /** False if the record has changed, as it does when a restore begins. */
  private boolean purge(Versioned<VolumeRecord> volume) {
    VolumeRecord record = volume.value();
    List<Freed> freed =
        record.replicas().stream()
            .map(it -> new Freed(it, record.id(), freedBytes(record, it)))
            .filter(it -> it.bytes() > 0)
            .toList();
    if (cluster.volumes().swap(volume, TrashEntry.purged(record)).isEmpty()) {
      return false;
    }
    freed.forEach(it -> freedAtNanos.put(it, cluster.platform().nanos()));
    return true;
  }
}
