package io.ashlar.node;

import io.ashlar.control.v1.Pool;
import io.ashlar.net.DataLoop;
import io.ashlar.node.attach.Coordinators;
import io.ashlar.node.http.NodeMetrics;
import io.ashlar.node.loop.PerLoop;
import io.ashlar.node.pool.NodeDisks;
import io.ashlar.runtime.ReplicaHost;
import io.ashlar.runtime.VolumeCoordinator;
import io.ashlar.store.StoreEngine.Space;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Copies data-loop state every second, for metrics and heartbeats to read on other threads. */
final class EngineSampler {
  static final String POOL = "default";

  private final DataLoop loop;
  private final NodeMetrics metrics;
  final MapCacheAdvisor mapCache = new MapCacheAdvisor();
  private volatile Space space = new Space(0, 0, 0, 0);
  private volatile boolean diskFailed;
  private volatile boolean computeOnly;

  EngineSampler(DataLoop loop, NodeMetrics metrics) {
    this.loop = loop;
    this.metrics = metrics;
  }

  void start(
      NodeDisks disks,
      ReplicaHost replicas,
      PerLoop<Coordinators> coordinators,
      Runnable inventory) {
    schedule(disks, replicas, coordinators, inventory);
    metrics.pool(POOL, () -> space.totalBytes(), () -> space.freeBytes());
  }

  List<Pool> pools() {
    if (computeOnly) {
      return List.of();
    }
    Space now = space;
    return List.of(
        Pool.newBuilder()
            .setName(POOL)
            .setTotalBytes(now.totalBytes())
            .setFreeBytes(now.freeBytes())
            .setFailed(diskFailed)
            .build());
  }

  /** Call on the data loop. */
  void samplePool(NodeDisks disks) {
    space = disks.pool().space();
    computeOnly = disks.isComputeOnly();
    diskFailed = disks.pool().failed() && !computeOnly;
  }

  private void schedule(
      NodeDisks disks,
      ReplicaHost replicas,
      PerLoop<Coordinators> coordinators,
      Runnable inventory) {
    loop.after(
        TimeUnit.SECONDS.toNanos(1),
        () -> {
          samplePool(disks);
          inventory.run();
          disks.observe(metrics);
          mapCache.sample(disks.activity());
          metrics.observe(disks.pool().replicas());
          metrics.observeResyncs(replicas.resyncBudget());
          for (Coordinators each : coordinators.all()) {
            each.loop().execute(() -> each.all().forEach(this::sample));
          }
          schedule(disks, replicas, coordinators, inventory);
        });
  }

  private void sample(VolumeCoordinator coordinator) {
    coordinator.machine().view().ifPresent(view -> metrics.observe(view.volume(), coordinator));
  }
}
