package io.ashlar.sim;

import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.model.MembershipRecovery;
import io.ashlar.model.MembershipRecovery.Copy;
import io.ashlar.model.MembershipRecovery.Heard;
import io.ashlar.model.MembershipRecovery.Outcome;
import io.ashlar.model.MembershipRecovery.Outcome.Known;
import io.ashlar.model.ReplicaVersions;
import io.ashlar.protocol.machine.ReplicaMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The record goes back to what it was when all was well, after copies have come and gone under
 * load. Nobody works with it before the controller has made it right by what the copies and the
 * coordinator know that are there; nodes that are off come back one by one.
 */
final class SimRestoredStore {
  private final SimCluster cluster;
  private final SimOperator operator;
  private final SimRng rng;

  SimRestoredStore(SimCluster cluster, SimOperator operator, SimRng rng) {
    this.cluster = cluster;
    this.operator = operator;
    this.rng = rng;
  }

  /** Whether it came to it. */
  boolean happens() {
    int replicas = cluster.options().copies() - 1;
    boolean holdsWrites = cluster.options().mode().copiesToWrite(replicas) > 1;
    if (replicas == 0 || holdsWrites || cluster.options().tight() || !rng.oneIn(2)) {
      return false;
    }
    Membership backup = cluster.records().view().membership();
    for (int i = rng.nextInt(3); i >= 0; i--) {
      comeAndGo();
    }
    boolean inUse = rng.oneIn(2);
    if (!inUse) {
      operator.detach();
      cluster.await("detached", operator::isDetached);
      if (rng.oneIn(2)) {
        swap();
      }
    }
    cluster.records().out(true);
    cluster.note("the store is restored" + (inUse ? " under a volume in use" : ""));
    // Somebody may have attached and detached by it before it was known to be an old one.
    recover(backup.withEpoch(backup.epoch() + (rng.oneIn(2) ? rng.nextInt(20) : 0)));
    cluster.records().out(false);
    if (!inUse) {
      operator.attachAgain(pick(cluster.nodes().stream().filter(SimNode::up).toList()));
    }
    cluster.events().runUntil(cluster.events().now() + rng.between(0, 3 * SimCluster.SECOND));
    cluster.nodes().stream().filter(node -> !node.up()).forEach(SimNode::start);
    cluster.await("healed after the store was restored", cluster::allWell);
    cluster.summary().restoredStores++;
    return true;
  }

  private SimNode pick(List<SimNode> from) {
    return from.get(rng.nextInt(from.size()));
  }

  private void comeAndGo() {
    List<SimNode> good =
        cluster.records().view().membership().members().stream()
            .filter(Member::inSync)
            .map(member -> cluster.node(member.node()))
            .filter(SimNode::up)
            .toList();
    List<SimNode> others = good.stream().filter(node -> node != cluster.consumer()).toList();
    if (good.size() == 1 || others.isEmpty()) {
      return; // writes would wait for it
    }
    SimNode victim = pick(others);
    victim.kill();
    cluster.loadFor(rng.between(SimCluster.SECOND, 6 * SimCluster.SECOND));
    if (rng.oneIn(2)) {
      victim.start();
      cluster.loadFor(rng.between(0, 3 * SimCluster.SECOND));
    }
  }

  /** Only those are there now that were not there last. */
  private void swap() {
    List<SimNode> up = cluster.nodes().stream().filter(SimNode::up).toList();
    List<SimNode> down = cluster.nodes().stream().filter(node -> !node.up()).toList();
    up.forEach(SimNode::kill);
    down.forEach(SimNode::start);
  }

  /** As a controller does it that has noticed the restore. */
  void recover(Membership backup) {
    while (true) {
      cluster.events().runUntil(cluster.events().now() + SimCluster.SECOND);
      Outcome outcome = MembershipRecovery.recover(backup, heard());
      if (outcome instanceof Known known) {
        cluster.note("recovered " + known);
        cluster.records().recovered(known.membership());
        return;
      }
      List<SimNode> down = cluster.nodes().stream().filter(node -> !node.up()).toList();
      if (down.isEmpty()) {
        throw new SimFailure("all are there, and the record is not right again: " + outcome);
      }
      pick(down).start();
    }
  }

  private Heard heard() {
    List<Copy> copies = new ArrayList<>();
    List<Membership> coordinators = new ArrayList<>();
    for (SimNode node : cluster.nodes()) {
      if (node.up()) {
        node.replicas().replica(SimCluster.VOLUME).ifPresent(it -> copies.add(copy(node, it)));
        node.coordinator()
            .flatMap(it ->
                it.machine().view().filter(view -> view.membership().names(it.self().instance())))
            .ifPresent(view -> coordinators.add(view.membership()));
      }
    }
    return new Heard(copies, coordinators);
  }

  private static Copy copy(SimNode node, ReplicaMachine machine) {
    return new Copy(
        node.id(),
        machine.meta().replica(),
        machine.meta().incarnation(),
        machine.promise(),
        machine.meta().sizeBytes(),
        0,
        machine.whole(),
        machine.meta().promise().view(),
        node.engine().replica(SimCluster.VOLUME).orElseThrow().snapshots(),
        "",
        Optional.of(
            new ReplicaVersions(
                node.replicas().store(SimCluster.VOLUME).orElseThrow().highestVersion(),
                machine.watermark(),
                machine.durableVersion(),
                machine.flushedVersion(),
                machine.clean())));
  }
}
