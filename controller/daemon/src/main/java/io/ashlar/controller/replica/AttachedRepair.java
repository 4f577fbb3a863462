package io.ashlar.controller.replica;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.directory.AgentException;
import io.ashlar.controller.platform.Step;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Attachment;
import io.ashlar.model.CoordinatorRef;
import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.model.NodeId;
import io.ashlar.model.ReplicaState;
import java.time.Duration;
import java.util.Optional;

/**
 * Triggers resync and eviction on an attached volume. A coordinator does not poll its record, so
 * the controller prompts it to reload while a reachable replica is out of sync, due to leave or
 * beyond a faulty link. Opening a coordinator that is already open has only that effect. Runs on
 * the volume's reconcile thread.
 */
public final class AttachedRepair {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

  private final Cluster cluster;

  public AttachedRepair(Cluster cluster) {
    this.cluster = cluster;
  }

  public boolean wanted(VolumeRecord record) {
    return record.operations().fencing().isEmpty()
        && coordinatorNode(record.membership()).isPresent()
        && record.membership().members().stream()
            .anyMatch(member ->
                waits(member) || mayLeave(record, member) || isUnreliable(record, member));
  }

  private boolean isUnreliable(VolumeRecord record, Member member) {
    return member.inSync()
        && record
            .membership()
            .coordinator()
            .filter(
                it -> cluster.nodes().connectivity().links().delaysWrites(it.node(), member.node()))
            .isPresent();
  }

  private static boolean mayLeave(VolumeRecord record, Member member) {
    return member.leaving() && member.inSync() && record.canSpareLeaving();
  }

  private boolean waits(Member member) {
    return !member.inSync()
        && member.state() != ReplicaState.FAILED
        && !cluster.health().isQuarantined(member)
        && cluster.nodes().isReachable(member.node());
  }

  /** The attached node, if it runs the coordinator and is reachable. */
  private Optional<NodeId> coordinatorNode(Membership membership) {
    Optional<NodeId> attached = membership.attachment().map(Attachment::node);
    return membership
        .coordinator()
        .map(CoordinatorRef::node)
        .filter(node -> attached.equals(Optional.of(node)) && cluster.nodes().isReachable(node));
  }

  public Step step(VolumeRecord record) {
    NodeId node = coordinatorNode(record.membership()).orElseThrow();
    try {
      cluster.agents().openCoordinator(node, record.id());
      return Step.after(POLL_INTERVAL, "members are being brought in sync on %s", node);
    } catch (AgentException failed) {
      return Step.after(POLL_INTERVAL, "%s", failed.getMessage());
    }
  }
}
