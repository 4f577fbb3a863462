package io.ashlar.sim;

import static io.ashlar.sim.SimCluster.SECOND;

import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.sim.GrayFaults.Kind;
import java.util.List;
import java.util.Set;

/**
 * What users expect of three replicas (I37): after any sequence of faults of one node and its
 * links, the volume is writable again and stays so, although the last fault never ends and no
 * operator acts.
 */
final class Availability {
  /** From the start of the last fault. */
  private static final long RECOVERY_MAX = 120 * SECOND;

  private static final long OBSERVED = 60 * SECOND;

  /** Below the member timeout, so that no eviction fits in. */
  private static final long STALL_MAX = 19 * SECOND / 10;

  private final SimCluster cluster;
  private final SimRng rng;
  private final SimNode bad;
  private final GrayFaults faults;

  Availability(SimCluster cluster, SimRng rng, SimNode bad) {
    this.cluster = cluster;
    this.rng = rng;
    this.bad = bad;
    this.faults = new GrayFaults(cluster, rng, bad);
  }

  /** Draws the node, mostly the attached one, and its faults. */
  static void random(SimCluster cluster, SimRng rng) {
    SimNode bad =
        rng.oneIn(2)
            ? cluster.consumer()
            : cluster.nodes().get(rng.nextInt(cluster.nodes().size()));
    Availability run = new Availability(cluster, rng, bad);
    if (rng.oneIn(3)) {
      cluster.records().faults(8, 8);
    }
    for (int left = rng.nextInt(7); left > 0; left--) {
      cluster.load(!rng.oneIn(3));
      run.suffer(run.draw(), rng.between(SECOND / 2, rng.oneIn(2) ? 5 * SECOND : 40 * SECOND));
    }
    cluster.records().faults(0, 0);
    run.endure(rng.oneIn(3) ? Kind.POWER_LOSS : run.draw());
  }

  private Kind draw() {
    return List.of(Kind.values()).get(rng.nextInt(Kind.values().length));
  }

  void suffer(Kind kind, long nanos) {
    faults.begin(kind);
    longestStall(nanos);
  }

  /** The fault stays until the volume has proved to be available despite it. */
  void endure(Kind kind) {
    cluster.load(true);
    faults.begin(kind);
    cluster.summary().longestOutageNanos = longestStall(RECOVERY_MAX);
    long writes = cluster.summary().writes;
    long stall = longestStall(OBSERVED);
    require(cluster.summary().writes > writes, "no write completes under " + kind);
    // Packet loss at the attached node slows its volumes down, and moves no pod.
    boolean slowed = kind == Kind.LOSS && cluster.consumer() == bad;
    require(
        stall <= (slowed ? 4 * STALL_MAX : STALL_MAX),
        "writes still stall for " + stall / 1_000_000 + " ms under " + kind);
    require(
        kind != Kind.LOSS || slowed || !inSync().contains(bad.id()),
        "writes still wait for the lossy link");
    faults.begin(Kind.NONE);
  }

  /**
   * Runs for that long, and returns the longest time in which requests waited and no write
   * completed.
   */
  private long longestStall(long nanos) {
    long end = cluster.events().now() + nanos;
    long progressAt = cluster.events().now();
    long longest = 0;
    while (cluster.events().now() < end) {
      long writes = cluster.summary().writes;
      cluster.events().runUntil(cluster.events().now() + SECOND / 10);
      if (cluster.summary().writes > writes || isIdle()) {
        progressAt = cluster.events().now();
      }
      longest = Math.max(longest, cluster.events().now() - progressAt);
      require(!inSync().equals(List.of(bad.id())), "only the faulty node is in sync");
      require(Set.of(bad.id()).containsAll(cluster.links().culprits()), "a healthy node is blamed");
    }
    return longest;
  }

  /** Served, with no request waiting. Those of a fenced node do not count. */
  private boolean isIdle() {
    return cluster.serving().isPresent()
        && !cluster.consumer().paused()
        && cluster.consumer().client().filter(it -> it.unanswered().isEmpty()).isPresent();
  }

  private List<NodeId> inSync() {
    return cluster.records().view().membership().members().stream()
        .filter(Member::inSync)
        .map(Member::node)
        .toList();
  }

  private void require(boolean holds, String problem) {
    if (!holds) {
      throw new SimFailure(
          "I37: " + problem + "; " + bad.id() + " is faulty: " + cluster.describe());
    }
  }
}
