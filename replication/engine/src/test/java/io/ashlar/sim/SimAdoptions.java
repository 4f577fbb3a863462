package io.ashlar.sim;

import io.ashlar.model.AdoptionRules;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.store.engine.DiskInspection;
import io.ashlar.store.engine.LogStore;
import io.ashlar.store.engine.StoreFormat;
import java.io.IOException;
import java.util.List;

/**
 * Replaces machines amid the other faults: one shuts down or loses power, and its disks come up
 * under a new node's name. A replica that is open but not yet in the record gets no requests, so
 * the model changes the record first.
 */
record SimAdoptions(SimCluster cluster, SimRng rng, Nemesis nemesis) {

  void start() {
    cluster.events().after(rng.between(SimCluster.SECOND / 2, 6 * SimCluster.SECOND), this::strike);
  }

  private void strike() {
    if (!cluster.injectsFaults()) {
      return;
    }
    start();
    SimNode node = cluster.nodes().get(rng.nextInt(cluster.nodes().size()));
    if (!node.up() || node.paused() || !node.disks().allWork() || node.disks().anyBroken()) {
      return;
    }
    if (rng.oneIn(2) && nemesis.allowsPowerLoss(node)) {
      replace(node);
    } else {
      long life = node.life();
      node.replicas().stop();
      node.replicas().park(() -> cluster.events().after(0, () -> afterShutdown(node, life)));
      cluster.events().after(5 * SimCluster.SECOND, () -> restart(node, life)); // a disk hangs
    }
  }

  private void afterShutdown(SimNode node, long life) {
    boolean synced =
        node.engine().replicas().stream()
            .allMatch(it -> it.meta().isParked() || it.meta().closed());
    if (node.life() == life && synced && node.disks().allWork() && cluster.injectsFaults()) {
      replace(node);
    } else {
      restart(node, life);
    }
  }

  private void restart(SimNode node, long life) {
    if (node.life() == life) {
      nemesis.kill(node);
    }
  }

  private void replace(SimNode node) {
    List<Long> reported = node.stores().stream().map(LogStore::durableLsn).toList();
    cluster.note("machine " + node.id() + " is gone");
    node.powerLoss();
    cluster.changed();
    long life = node.life();
    cluster
        .events()
        .after(
            rng.between(SimCluster.SECOND / 10, 6 * SimCluster.SECOND),
            () -> {
              if (!node.up() && node.life() == life) {
                adopt(node, reported);
                node.start();
              }
            });
  }

  private void adopt(SimNode node, List<Long> reported) {
    if (cluster.records().isOut()) {
      return;
    }
    NodeId from = node.id();
    NodeId to = new NodeId("a" + ++cluster.summary().adoptions);
    for (int i = 0; i < reported.size(); i++) {
      relabel(node.disks().open().get(i).medium(), reported.get(i), to);
    }
    cluster.note(to + " adopts the disks of " + from);
    cluster.rename(node, to);
    var _ = cluster.records().change(old -> AdoptionRules.adopted(old, from, to, "default"));
    prompt(cluster);
  }

  /** I39: the original is never taken for an outdated copy. */
  private void relabel(SimMedium medium, long reported, NodeId to) {
    try (SimDisk disk = new SimDisk(medium, new SimEvents(), rng)) {
      long found = DiskInspection.lastLsn(disk, cluster.pool());
      if (found < reported) {
        throw new SimFailure("I39: LSN " + reported + " was durable, and recovery finds " + found);
      }
      StoreFormat.relabel(disk, cluster.pool(), to);
    } catch (IOException e) {
      throw new SimFailure("cannot adopt a disk", e);
    }
  }

  /** The controller repeats this while a replica is out of sync. */
  static void prompt(SimCluster cluster) {
    for (SimNode node : cluster.nodes()) {
      if (node.up() && !node.paused()) {
        node.coordinator().ifPresent(it -> node.runAs(node.volumeLoop(), it::recordMayHaveChanged));
      }
    }
    cluster
        .events()
        .after(
            5 * SimCluster.SECOND,
            () -> {
              if (!cluster.records().view().membership().members().stream()
                  .allMatch(Member::inSync)) {
                prompt(cluster);
              }
            });
  }
}
