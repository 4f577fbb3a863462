package io.ashlar.sim;

import static io.ashlar.sim.SimCluster.SECOND;

import io.ashlar.model.Member;
import io.ashlar.store.recovery.Recovery;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * A machine loses the cache device in front of its disks, and some of their pages go back in time.
 * Unless a disk is refused, which ends the run, clients must notice nothing, also if they read from
 * that machine.
 */
final class SimLostCache {
  private final SimCluster cluster;
  private final SimRng rng;

  SimLostCache(SimCluster cluster, SimRng rng) {
    this.cluster = cluster;
    this.rng = rng;
  }

  void happen(SimOperator operator) {
    List<Member> members = cluster.records().view().membership().members();
    Member member = members.get(rng.nextInt(members.size()));
    SimNode node = cluster.node(member.node());
    MachineImage older = node.image(rng);
    cluster.loadFor(rng.between(SECOND / 10, 3 * SECOND));
    cluster.events().runUntil(cluster.events().now() + 12 * SECOND);
    operator.detach();
    cluster.await("detached", operator::isDetached);
    var _ = cluster.records().change(EndingFaults::without);

    node.powerLoss();
    MachineImage present = node.image(rng);
    List<SimMedium> left = new ArrayList<>();
    for (int i = 0; i < present.disks().size(); i++) {
      left.add(present.disks().get(i).withoutCache(older.disks().get(i), rng));
    }
    if (!left.stream().allMatch(this::opens)) {
      return;
    }
    cluster.note(node.id() + " has lost its cache device");
    cluster.summary().lostCaches++;
    node.restore(present.withDisks(left));
    node.setReverted(true);
    cluster.damage().becomeHonest();
    cluster.checks().expectLostIndexPages(OptionalLong.of(member.replica()));
    node.start();
    operator.attachAgain(node);
    cluster.await("healed after a cache was lost", cluster::allWell);
    cluster.loadFor(2 * SECOND);
    cluster.events().runUntil(cluster.events().now() + 20 * SECOND);
    cluster.await("healed after the scrub", cluster::allWell);
    cluster.checks().expectLostIndexPages(OptionalLong.empty());
    cluster.dataIsThere("after a cache was lost");
  }

  private boolean opens(SimMedium medium) {
    try (SimDisk disk = new SimDisk(medium.copy(), new SimEvents(), rng)) {
      var _ = Recovery.run(disk, new SimPool(), 1);
      return true;
    } catch (IOException refused) {
      return false;
    }
  }
}
