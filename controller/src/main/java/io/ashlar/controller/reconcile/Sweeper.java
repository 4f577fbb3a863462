package io.ashlar.controller.reconcile;

import io.ashlar.controller.nodes.AgentException;
import io.ashlar.controller.nodes.NodeStatus;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.store.Records.Versioned;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodic full scans, which pick up work left by a controller crash, a missed watch event or a
 * returning node. Runs on the leader.
 */
public final class Sweeper implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Sweeper.class);

  /** Each has a thread: a slow node delays no other sweep. */
  private static final int SWEEPS = 5;

  private final Cluster cluster;
  private final VolumeReconciler reconciler;
  private final ReplicaCollector collector;
  private final ScanSkipper skipper;
  private final Consumer<String> kick;
  private final Consumer<List<VolumeRecord>> observer;
  private final ScheduledExecutorService timer =
      Executors.newScheduledThreadPool(SWEEPS, Thread.ofVirtual().name("sweeper-", 0).factory());

  /**
   * @param kick enqueues a volume
   * @param observer receives all volumes at every sweep
   */
  public Sweeper(
      Cluster cluster,
      VolumeReconciler reconciler,
      Consumer<String> kick,
      Consumer<List<VolumeRecord>> observer) {
    this.cluster = cluster;
    this.reconciler = reconciler;
    this.collector = new ReplicaCollector(cluster);
    this.skipper = new ScanSkipper(cluster, System::nanoTime);
    this.kick = kick;
    this.observer = observer;
  }

  public Sweeper start(Duration volumesEvery, Duration orphansEvery) {
    every(volumesEvery, this::sweepVolumes);
    every(volumesEvery, reconciler::recoverRecords);
    every(volumesEvery, collector::emptyGraves);

    every(orphansEvery, this::forgetDeletedNodes);
    every(orphansEvery, this::sweepOrphans);

    return this;
  }

  /** Sweeps the volumes now, because a node has joined or returned. */
  public void sweepSoon() {
    timer.execute(guarded(this::sweepVolumes));
  }

  private void every(Duration period, Runnable sweep) {
    var _ =
        timer.scheduleWithFixedDelay(guarded(sweep), 0, period.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** An exception would cancel the schedule. */
  private static Runnable guarded(Runnable sweep) {
    return () -> {
      try {
        sweep.run();
      } catch (RuntimeException failed) {
        log.warn("sweep failed error={}", failed.toString());
      }
    };
  }

  private void sweepVolumes() {
    cluster
        .nodes()
        .awaitAllSpoken(); // until then every record is in doubt, and would be read again

    cluster.nodes().readScheduling();

    skipper.run(this::kickPending);
  }

  /** True if no volume needs work. */
  private boolean kickPending(List<Versioned<VolumeRecord>> volumes) {
    boolean idle = true;
    for (Versioned<VolumeRecord> volume : volumes) {
      if (reconciler.needsWork(volume.value())) {
        kick.accept(volume.key());
        idle = false;
      }
    }
    observer.accept(volumes.stream().map(Versioned::value).toList());
    return idle;
  }

  /** Their records would pile up under an autoscaler, and hold the feature level back. */
  private void forgetDeletedNodes() {
    for (NodeStatus node : cluster.nodes().all()) {
      String name = node.id().value();
      if (cluster.nodes().isDeleted(node.id())
          && cluster.volumesOn(node.id()).isEmpty()
          && cluster.volumes().listFor("membership", name).stream()
              .noneMatch(it -> it.value().indexTerms().contains(name))) {
        cluster.nodes().delete(node.id());
      }
    }
  }

  private void sweepOrphans() {
    cluster.nodes().awaitAllSpoken(); // before that nothing is deleted, and the next sweep is far
    for (NodeStatus node : cluster.nodes().all()) {
      if (node.reachable() && !timer.isShutdown()) {
        try {
          collector.collectOrphans(node.id());
        } catch (AgentException failed) {
          log.info("replicas not listed node={} error={}", node.id(), failed.getMessage());
        }
      }
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
