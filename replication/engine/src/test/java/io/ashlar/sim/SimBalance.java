package io.ashlar.sim;

import io.ashlar.model.Blocks;
import io.ashlar.store.BalancePlan;
import io.ashlar.store.engine.LogStore;
import io.ashlar.store.pool.DiskPool;
import java.util.List;

/**
 * Keeps the balancers busy. Other volumes that fill and free single disks are modelled as
 * reservations, and some moves are hit by a kill.
 */
final class SimBalance {
  private static final long SECOND = SimCluster.SECOND;

  /** Moves last long enough for faults to hit them, and the smallest shard is worth one. */
  private static final BalancePlan PLAN = new BalancePlan(1 << 20, 0.02, SECOND / 10);

  private final SimCluster cluster;
  private final SimRng rng;
  private final Nemesis nemesis;
  private boolean active;
  private long lastStartedAt;

  SimBalance(SimCluster cluster, SimRng rng, Nemesis nemesis) {
    this.cluster = cluster;
    this.rng = rng;
    this.nemesis = nemesis;
  }

  void processStarted(SimNode node, DiskPool pool) {
    if (cluster.balances()) {
      pool.balance(PLAN, cluster.events()::now, event -> logged(node, event));
    }
  }

  void start() {
    active = cluster.balances();
    later();
  }

  void stop() {
    active = false;
  }

  private void later() {
    if (active) {
      cluster.events().after(rng.between(SECOND / 20, SECOND / 2), this::fillADisk);
    }
  }

  private void fillADisk() {
    later();
    SimNode node = cluster.nodes().get(rng.nextInt(cluster.nodes().size()));
    if (!active || !node.up()) {
      return;
    }
    List<LogStore> stores = node.stores();
    LogStore store = stores.get(rng.nextInt(stores.size()));
    int blocks = (int) (store.space().freeBytes() / Blocks.BLOCK_BYTES * rng.between(10, 60) / 100);
    store
        .replica(SimCluster.VOLUME)
        .filter(part -> part.reserve(blocks))
        .ifPresent(part ->
            cluster
                .events()
                .after(rng.between(SECOND / 10, 3 * SECOND), () -> part.unreserve(blocks)));
  }

  private void logged(SimNode node, String event) {
    cluster.note(node.id() + " " + event);
    if (event.startsWith("event=shard_moved ")) {
      cluster.summary().shardMoves++;
    } else if (event.startsWith("event=shard_move_aborted ")) {
      cluster.summary().abortedShardMoves++;
    } else {
      lastStartedAt = cluster.events().now();
      if (active && rng.oneIn(12)) {
        cluster
            .events()
            .after(
                rng.between(0, rng.oneIn(2) ? SECOND / 50 : SECOND / 2), () -> killIfMoving(node));
      }
    }
  }

  private void killIfMoving(SimNode node) {
    if (active && node.up() && node.isBalancing()) {
      cluster.summary().killedShardMoves++;
      nemesis.kill(node);
    }
  }

  /** Without writes, every pool comes to rest. */
  void awaitRest() {
    if (cluster.balances()) {
      cluster.await(
          "at rest after balancing",
          () ->
              cluster.events().now() - lastStartedAt > 5 * SECOND
                  && cluster.nodes().stream().noneMatch(SimNode::isBalancing));
    }
  }
}
