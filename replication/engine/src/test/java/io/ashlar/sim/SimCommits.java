package io.ashlar.sim;

import io.ashlar.model.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * In one run of six the client commits like a database: a few writes, then a flush. The coordinator
 * then syncs early and completes flushes without a message, so the disks are examined just after
 * some of them (I23). In a third of these runs, one node syncs like release 0.2.0.
 */
final class SimCommits {
  private static final List<List<Integer>> PATTERNS =
      List.of(List.of(1), List.of(2, 1), List.of(3));
  private static final int BLACKOUTS_MAX = 4;

  private final SimCluster cluster;
  private final SimRng rng;
  private final boolean on;
  private final int writers;
  private final List<Integer> lengths;
  private final Optional<NodeId> released;
  private int commits;
  private int writes;
  private int blackouts;

  SimCommits(SimCluster cluster, SimRng rng) {
    this.cluster = cluster;
    this.rng = rng;
    this.on = rng.oneIn(6);
    this.writers = rng.oneIn(3) ? 2 : 1;
    this.lengths = PATTERNS.get(rng.nextInt(PATTERNS.size()));
    NodeId node = new NodeId("n" + (1 + rng.nextInt(cluster.options().copies())));
    this.released = on && rng.oneIn(3) ? Optional.of(node) : Optional.empty();
  }

  boolean isOn() {
    return on;
  }

  int writers() {
    return on ? writers : cluster.options().concurrency();
  }

  /** Whether a sync on this node may start before the writes that preceded it. */
  boolean isReleased(NodeId node) {
    return released.equals(Optional.of(node));
  }

  /** Whether the next request is a flush. Some commits are longer than expected. */
  boolean flushesNext() {
    if (writes < lengths.get(commits % lengths.size()) || rng.oneIn(12)) {
      writes++;
      return false;
    }
    writes = 0;
    commits++;
    return true;
  }

  void flushed() {
    if (on && cluster.injectsFaults() && blackouts < BLACKOUTS_MAX && rng.oneIn(40)) {
      blackouts++;
      cluster.summary().commitBlackouts++;
      cluster.events().after(0, () -> cluster.checks().survivesBlackout(rng));
    }
  }
}
