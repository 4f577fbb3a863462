package io.ashlar.sim;

import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.runtime.VolumeCoordinator;
import java.util.List;

/**
 * All nodes but one lose power under load, and that one stays away. An operator ends the wait for
 * it. Every flushed write must survive, and the missing replica must give up its newer writes
 * without an operator.
 */
record SimMissingReplica(SimCluster cluster, SimRng rng) {
  boolean happens() {
    if (cluster.options().copies() == 1 || cluster.options().tight() || !rng.oneIn(2)) {
      return false;
    }
    cluster.loadFor(rng.between(SimCluster.SECOND / 10, 2 * SimCluster.SECOND));
    SimNode consumer = cluster.consumer();
    Membership before = cluster.records().view().membership();
    if (!cluster.allWell()) {
      return false;
    }
    List<Member> others =
        before.members().stream().filter(it -> !it.node().equals(consumer.id())).toList();
    Member missing = others.get(rng.nextInt(others.size()));
    SimNode away = cluster.node(missing.node());
    List<SimNode> dark = cluster.nodes().stream().filter(node -> node != away).toList();
    cluster.note("power loss of all; " + away.id() + " stays away");
    dark.forEach(SimNode::powerLoss);
    if (rng.oneIn(2)) { // it outlasts the others, and syncs writes that they have lost
      cluster.records().out(true);
      cluster.events().runUntil(cluster.events().now() + rng.between(0, 12 * SimCluster.SECOND));
      cluster.records().out(false);
    }
    if (rng.oneIn(2)) {
      away.kill();
    } else {
      away.powerLoss();
    }
    dark.forEach(SimNode::start);

    cluster.await("waiting or serving", () -> isWaiting(consumer) || cluster.serving().isPresent());
    if (isWaiting(consumer)) { // otherwise a replica had nothing unsynced, and is clean
      cluster.events().runUntil(cluster.events().now() + rng.between(0, 5 * SimCluster.SECOND));
      if (!cluster.records().view().membership().inSync().contains(missing.replica())) {
        throw new SimFailure("the missing replica was not awaited: " + cluster.describe());
      }
      cluster.summary().waitsStopped++;
      cluster.await("the wait ended", () -> stopWaiting(consumer, missing));
    }
    if (rng.oneIn(2)) {
      cluster.await("served without the missing replica", () -> cluster.serving().isPresent());
    }
    away.start();
    cluster.await("healed after the missing replica returned", cluster::allWell);
    cluster.checks().membersAreEqual("after a power loss with a missing replica");
    cluster.checks().flushedIsThere();
    return true;
  }

  private static boolean isWaiting(SimNode node) {
    return node.coordinator().flatMap(it -> it.machine().powerLossWait()).isPresent();
  }

  /** Repeats the request until the record shows its effect, as the command does. */
  private boolean stopWaiting(SimNode consumer, Member missing) {
    consumer
        .volumeLoop()
        .after(0, () -> consumer.coordinator().ifPresent(VolumeCoordinator::stopWaiting));
    return !cluster.records().view().membership().inSync().contains(missing.replica());
  }
}
