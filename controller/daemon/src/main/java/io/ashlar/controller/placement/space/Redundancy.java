package io.ashlar.controller.placement.space;

import io.ashlar.controller.state.Scheduling;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.model.ReplicaState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What remains of a volume's replicas when some nodes are lost, besides those that are lost now.
 *
 * @param inSync replicas that can be copied from
 * @param copying replicas that are to stay, and are not in sync yet
 * @param staying the nodes of the replicas that are to stay
 * @param missing replicas that have yet to be placed
 */
record Redundancy(int inSync, int copying, List<NodeId> staying, int missing) {
  static Redundancy of(Ledger ledger, VolumeRecord volume, Set<NodeId> lost) {
    int inSync = 0;
    int copying = 0;
    List<NodeId> staying = new ArrayList<>();
    for (Member member : volume.replicas()) {
      Optional<Account> account = ledger.live(member);
      if (account.isEmpty()
          || lost.contains(member.node())
          || member.state() == ReplicaState.FAILED) {
        continue;
      }
      // Two on one node, during a change of class, count once.
      boolean twice =
          member.leaving()
              && volume
                  .successorOnNode(member)
                  .filter(it -> it.inSync() && ledger.live(it).isPresent())
                  .isPresent();
      inSync += member.inSync() && !twice ? 1 : 0;
      if (!member.leaving()
          && account.get().node().node().record().scheduling() != Scheduling.DRAINING) {
        copying += member.inSync() ? 0 : 1;
        staying.add(member.node());
      }
    }
    return new Redundancy(
        inSync, copying, staying, Math.max(0, volume.spec().copies() - staying.size()));
  }

  /** The lower it is, the sooner the volume gets its next replica. */
  int rank() {
    return inSync + copying;
  }
}
