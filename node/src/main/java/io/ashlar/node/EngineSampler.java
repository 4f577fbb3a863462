package io.ashlar.node;

import io.ashlar.control.v1.Pool;
import io.ashlar.model.DiskClass;
import io.ashlar.model.VolumeView;
import io.ashlar.net.DataLoop;
import io.ashlar.node.adoption.DiskReporter;
import io.ashlar.node.attach.Coordinators;
import io.ashlar.node.health.ProgressMonitor;
import io.ashlar.node.loop.PerLoop;
import io.ashlar.node.metrics.NodeMetrics;
import io.ashlar.runtime.VolumeCoordinator;
import io.ashlar.store.StoreEngine.Space;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Copies data-loop state every second, for metrics and heartbeats to read on other threads. Each
 * pool is sampled on its own loop, and none waits for another.
 */
final class EngineSampler {
  private final DataLoop loop;
  private final NodeMetrics metrics;
  private final ProgressMonitor progress;
  private final DiskReporter disks;
  private final FlushReporter flushes;

  /** By class; empty for a pool without disks. */
  private final Map<String, Optional<Pool>> reports = new ConcurrentSkipListMap<>();

  private final Map<String, MapCacheAdvisor> advisors = new ConcurrentSkipListMap<>();

  /**
   * @param classes besides the default. Until they are sampled they have a size of zero, which
   *     tells the controllers that the daemon is starting.
   */
  EngineSampler(
      DataLoop loop,
      NodeMetrics metrics,
      ProgressMonitor progress,
      DiskReporter disks,
      FlushReporter flushes,
      List<String> classes) {
    this.disks = disks;
    this.flushes = flushes;
    this.progress = progress;
    this.loop = loop;
    this.metrics = metrics;
    Stream.concat(Stream.of(DiskClass.DEFAULT), classes.stream())
        .forEach(name -> reports.put(name, Optional.of(Pool.newBuilder().setName(name).build())));
  }

  /**
   * @param inventory samples one class, on its loop
   */
  void start(Pools pools, PerLoop<Coordinators> coordinators, Consumer<String> inventory) {
    loop.after(
        TimeUnit.SECONDS.toNanos(1),
        () -> {
          for (RunningPool pool : pools.all()) {
            pool.loop().after(0, () -> sample(pool, inventory));
          }
          for (Coordinators each : coordinators.all()) {
            each.loop().execute(() -> each.all().forEach(this::sample));
          }
          start(pools, coordinators, inventory);
        });
  }

  /** The default class comes first. */
  List<Pool> pools() {
    return reports.values().stream()
        .flatMap(Optional::stream)
        .sorted(Comparator.comparing(it -> !it.getName().equals(DiskClass.DEFAULT)))
        .toList();
  }

  /** Why a map cache is too small, or empty. */
  String mapCacheAdvice() {
    return advisors.values().stream()
        .map(MapCacheAdvisor::advice)
        .filter(it -> !it.isEmpty())
        .findFirst()
        .orElse("");
  }

  /** Call on the pool's loop. */
  void samplePool(RunningPool pool) {
    String name = pool.diskClass();
    disks.sample(name, pool.disks());
    Space space = pool.disks().pool().space();
    // A file grows ahead of its writers, so placement and capacity count what it can gain.
    long growable = pool.disks().growableBytes();
    Pool report =
        Pool.newBuilder()
            .setName(name)
            .setTotalBytes(space.totalBytes() + growable)
            .setFreeBytes(space.freeBytes() + growable)
            .setFailed(pool.disks().pool().failed())
            .build();
    reports.put(name, Optional.of(report).filter(_ -> !pool.disks().isComputeOnly()));
    if (!advisors.containsKey(name)) {
      advisors.put(name, new MapCacheAdvisor());
      metrics.pool(
          name,
          () -> reports.get(name).map(Pool::getTotalBytes).orElse(0L),
          () -> reports.get(name).map(Pool::getFreeBytes).orElse(0L));
    }
  }

  private void sample(RunningPool pool, Consumer<String> inventory) {
    if (pool.disks().isStopped()) {
      return;
    }
    samplePool(pool);
    inventory.accept(pool.diskClass());
    pool.disks().observe(metrics);
    progress.sample(pool.diskClass(), pool.disks());
    advisors.get(pool.diskClass()).sample(pool.disks().activity());
    metrics.observe(pool.diskClass(), pool.disks().pool().replicas());
    metrics.observeResyncs(pool.diskClass(), pool.replicas().resyncBudget());
  }

  private void sample(VolumeCoordinator coordinator) {
    progress.sample(coordinator);
    Optional<VolumeView> view = coordinator.machine().view();
    if (view.isPresent()) {
      metrics.observe(view.get().volume(), coordinator);
      flushes.sample(view.get().volume(), coordinator.machine().flushedVersion());
    }
  }
}
