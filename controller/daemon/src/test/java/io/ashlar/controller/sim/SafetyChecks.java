package io.ashlar.controller.sim;

import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import java.util.List;

/** Checked at the moment at which automation gives something up. */
final class SafetyChecks {
  private SafetyChecks() {}

  /** Neither the last good replica nor, if none is left, the last one that could be promoted. */
  static void beforeDeleting(ModelReplica replica) {
    Truth volume = replica.volume;
    if (!volume.wanted || replica.writes <= 0) {
      return;
    }
    boolean another =
        volume.replicas.stream().anyMatch(it -> it != replica && it.writes >= replica.writes);
    Violation.require(another, "the best replica, on %s, is deleted: %s", replica.node.id, volume);
  }

  /** Leaving replicas go only when as many nodes as wanted have the data without them. */
  static void beforeDropping(Truth volume, Membership membership, int copies) {
    long nodes =
        membership.members().stream()
            .filter(it -> it.inSync() && !it.leaving())
            .map(Member::node)
            .distinct()
            .count();
    Violation.require(nodes >= copies, "a move lowers the redundancy: %s; %s", volume, membership);
  }

  /** A replica that moved earlier is protected by the guard of its new node, even if cordoned. */
  private static boolean stays(World world, ModelNode node, boolean moved) {
    return !world.kubernetes.cordoned.contains(node.id)
        || world.kubernetes.isHeld(node.id)
        || (moved && world.kubernetes.guards.contains(node.id));
  }

  /** The machine may be deleted as soon as its drain guard is gone. */
  static void beforeReleasing(World world, ModelNode node) {
    for (ModelReplica replica : node.all()) {
      Truth volume = replica.volume;
      boolean moved =
          world.records().stream()
              .anyMatch(
                  it -> it.id().equals(volume.id) && it.membership().memberOn(node.id).isEmpty());
      // The trash blocks no drain. It is lost with the machine if no node can take it.
      boolean stranded =
          world.trash.contains(volume.id)
              && world.nodes.values().stream()
                  .noneMatch(it ->
                      it != node && new ConvergenceChecks(world).couldTake(it, List.of(replica)));
      Violation.require(
          !volume.wanted
              || !volume.isGood(replica)
              || stranded
              || volume.writes == 0
              || waitsForItsDisk(world, node, volume)
              || volume
                  .good()
                  .anyMatch(it -> it.node != node && it.node.up && stays(world, it.node, moved)),
          "the drain of %s is released with the last good replica: %s",
          node.id,
          volume);
    }
  }

  private static boolean waitsForItsDisk(World world, ModelNode node, Truth volume) {
    return world.kubernetes.poolClaims.filter(it -> it.follows(node)).isPresent()
        && world.claimOf(volume.id).filter(it -> it.replicas == 0).isPresent();
  }
}
