package io.ashlar.sim;

import io.ashlar.model.Blocks;
import java.util.ArrayList;
import java.util.List;

/**
 * A stale replica resyncs a few hot extents while they are written and trimmed, and snapshots come
 * and go many times a second. The mixed run's resyncs are too short for most of these races.
 */
final class SweepChurn {
  private static final int EXTENTS = 6;

  private final LiveCluster cluster;
  private final SimRng rng;
  private final List<LiveVolume> sources = new ArrayList<>();
  private LiveVolume volume;
  private int changes;

  SweepChurn(LiveCluster cluster) {
    cluster.skewNanosMax = LiveCluster.SECOND / 10;
    this.cluster = cluster;
    this.rng = cluster.rng;
    this.volume = cluster.volume(2);
  }

  /** The volume becomes a linked clone over this many sources, which stay in use. */
  SweepChurn linked(int depth) {
    Liveness.fill(volume, EXTENTS, 48);
    for (int i = 0; i < depth; i++) {
      churn(8);
      sources.add(volume);
      volume = volume.linkedClone(volume.snapshot(Integer.MAX_VALUE));
    }
    return this;
  }

  void run() {
    LiveNode target = cluster.node(1);
    for (int round = 0; round < 4; round++) {
      churn(10);
      if (!sources.isEmpty() && rng.oneIn(4)) {
        cluster.node(rng.nextInt(2)).host.startHydration(volume.id());
        churn(rng.nextInt(6));
      }
      target.kill();
      sources.forEach(it -> it.write(rng.nextInt(EXTENTS * Blocks.EXTENT_BLOCKS), 4));
      churn(30);
      target.start();
      for (int step = 0; !volume.isInSync(target); step++) {
        cluster.atMost("steps of a resync", step, 3_000);
        churn(1);
        if (rng.oneIn(200)) {
          target.losePower();
          target.start();
        }
      }
      cluster.pass(3); // merges
      volume.verify();
    }
  }

  private void churn(int steps) {
    for (int i = 0; i < steps; i++) {
      long extent = (long) rng.nextInt(EXTENTS) * Blocks.EXTENT_BLOCKS;
      // A clone's hot blocks move on, since each is inherited only until its first change.
      long hot = sources.isEmpty() ? extent : extent + changes++ / 8 % 48;
      switch (rng.nextInt(12)) {
        case 0 ->
            volume.trim(
                extent,
                sources.isEmpty() || rng.oneIn(4) ? Blocks.EXTENT_BLOCKS : hot - extent + 1);
        case 1, 2 -> volume.trim(hot + rng.nextInt(8), 1 + rng.nextInt(4));
        case 3, 4 -> volume.snapshot(Integer.MAX_VALUE);
        case 5 -> volume.thinSnapshots(4 + rng.nextInt(8));
        default -> volume.write(hot + rng.nextInt(8), 1 + rng.nextInt(4));
      }
      volume.awaitRequests(10);
      cluster.events.runUntil(cluster.events.now() + rng.between(0, LiveCluster.SECOND / 20));
    }
  }
}
