package io.ashlar.controller.reconcile;

import io.ashlar.controller.nodes.NodeDirectory;
import io.ashlar.controller.placement.Candidates;
import io.ashlar.controller.placement.Placement;
import io.ashlar.controller.placement.PlacementRequest;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.store.Records;
import io.ashlar.env.Rng;
import io.ashlar.model.Member;
import io.ashlar.model.ReplicaState;

/**
 * Applies placement to the cluster's current state and allocates replica identities. Thread-safe.
 */
record ReplicaPlanner(
    Records<VolumeRecord> volumes, NodeDirectory nodes, Placement placement, Rng rng) {
  Placement.Plan plan(PlacementRequest request) {
    nodes.readScheduling();
    return placement.plan(
        request,
        Candidates.of(nodes.all(), volumes.cached().values(), request.rules().diskClass()));
  }

  Member newMember(Placement.Chosen chosen) {
    return new Member(nonZero(), chosen.node(), chosen.pool(), nonZero(), ReplicaState.EMPTY, 0, 0);
  }

  private long nonZero() {
    long value = rng.nextLong();
    return value == 0 ? nonZero() : value;
  }
}
