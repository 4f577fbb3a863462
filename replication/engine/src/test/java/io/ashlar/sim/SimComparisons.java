package io.ashlar.sim;

import io.ashlar.model.ComparisonProgress;
import io.ashlar.runtime.VolumeCoordinator;
import java.util.List;

/**
 * Compares the in-sync replicas again and again beside every fault, resuming under each new
 * coordinator as the controller does. No fault of this run lets them differ (I42).
 */
final class SimComparisons {
  private final SimCluster cluster;
  private final SimRng rng;

  /** Null between comparisons. */
  private ComparisonProgress progress;

  private long ids;

  SimComparisons(SimCluster cluster, SimRng rng) {
    this.cluster = cluster;
    this.rng = rng;
  }

  void start() {
    if (rng.oneIn(2)) {
      later();
    }
  }

  private void later() {
    cluster
        .events()
        .after(
            rng.between(0, SimCluster.SECOND / 2),
            () -> {
              cluster.serving().ifPresent(this::poll);
              later();
            });
  }

  private void poll(VolumeCoordinator coordinator) {
    List<Long> inSync = List.copyOf(cluster.records().view().membership().inSync());
    if (progress == null || (!inSync.containsAll(progress.replicas()) && rng.oneIn(20))) {
      progress = inSync.size() > 1 ? ComparisonProgress.start(++ids, inSync) : null;
    }
    if (progress == null) {
      return;
    }
    progress = coordinator.compare(progress);
    if (progress.differs()) {
      throw new SimFailure("I42: a comparison reports a difference: " + progress);
    }
    if (progress.isFinished()) {
      cluster.summary().comparisons++;
      progress = null;
    }
  }
}
