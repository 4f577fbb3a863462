package io.ashlar.sim;

import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.model.Version;
import io.ashlar.protocol.machine.ReplicaMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Takes images of running and of stopped machines amid the other faults, and restores some of their
 * disks, their state directory, or all of it. Another replica is intact then, and the image is
 * older than the last report of a flush, so clients must notice nothing.
 */
final class SimReversions {
  /**
   * @param newest no version in the image is higher
   */
  private record Taken(SimNode node, MachineImage image, long incarnation, long newest) {}

  private final SimCluster cluster;
  private final SimRng rng;
  private final Nemesis nemesis;
  private final List<Taken> images = new ArrayList<>();

  SimReversions(SimCluster cluster, SimRng rng, Nemesis nemesis) {
    this.cluster = cluster;
    this.rng = rng;
    this.nemesis = nemesis;
  }

  void start() {
    cluster.events().after(rng.between(SimCluster.SECOND / 20, SimCluster.SECOND), this::strike);
  }

  private void strike() {
    if (!cluster.injectsFaults()) {
      return;
    }
    start();
    if (images.isEmpty() || rng.oneIn(4)) {
      take(cluster.nodes().get(rng.nextInt(cluster.nodes().size())));
    } else {
      revert(images.get(rng.nextInt(images.size())));
    }
  }

  private void take(SimNode node) {
    Optional<ReplicaMachine> replica = node.replicas().replica(SimCluster.VOLUME);
    if (replica.isEmpty() || node.disks().anyBroken() || !node.disks().allWork()) {
      return;
    }
    Membership record = cluster.records().view().membership();
    OptionalLong issued =
        cluster.serving().map(it -> it.machine().lastVersion()).orElse(OptionalLong.empty());
    long newest = issued.orElse(Version.of(record.epoch() + 1, 0));
    images.add(new Taken(node, node.image(rng), replica.get().meta().incarnation(), newest));
  }

  private void revert(Taken taken) {
    SimNode node = taken.node;
    Optional<Member> member = cluster.records().view().membership().memberOn(node.id());
    if (member.isEmpty()
        || member.get().incarnation() != taken.incarnation
        || taken.newest >= cluster.records().known().durable().flushed()
        || !node.up()
        || node.disks().anyBroken()
        || !node.disks().allWork()
        || !nemesis.allowsPowerLoss(node)) {
      return;
    }
    node.powerLoss();
    MachineImage present = node.image(rng);
    MachineImage restored = taken.image;
    if (rng.oneIn(3)) {
      List<SimMedium> disks = new ArrayList<>(present.disks());
      int which = rng.nextInt(disks.size());
      disks.set(which, taken.image.disks().get(which));
      restored = restored.withDisks(disks);
    }
    if (rng.oneIn(3)) {
      restored = rng.oneIn(2) ? restored.withStateOf(present) : restored.withoutState(rng);
    }
    cluster.note(node.id() + " is restored from an image");
    cluster.summary().reversions++;
    node.restore(restored);
    node.setReverted(true);
    cluster.changed();
    long life = node.life();
    cluster
        .events()
        .after(
            rng.between(SimCluster.SECOND / 5, 6 * SimCluster.SECOND),
            () -> {
              if (!node.up() && node.life() == life) {
                node.start();
              }
            });
  }
}
