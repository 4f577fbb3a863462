package io.ashlar.controller.reconcile.replica;

import io.ashlar.controller.nodes.NodeDirectory;
import io.ashlar.controller.orchestrator.Machine;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.model.ReplicaState;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a drain by the orchestrator requires: every volume stays writable on uncordoned nodes. Only
 * as many replicas move as that takes, so a drain for a reboot usually moves none. Stateless.
 */
public final class DrainPolicy {
  private DrainPolicy() {}

  public static boolean isEvacuating(NodeDirectory nodes, NodeId node) {
    return nodes.isCordoned(node) && nodes.machine(node).map(Machine::drainProtected).orElse(true);
  }

  /** The replicas that remain if every cordoned node is deleted, whether in sync yet or not. */
  public static Stream<Member> remaining(NodeDirectory nodes, VolumeRecord record) {
    return record.replicas().stream()
        .filter(member -> !member.leaving() && member.state() != ReplicaState.FAILED)
        .filter(member -> nodes.isReachable(member.node()) && !nodes.isCordoned(member.node()));
  }

  /** The next replica to move off a cordoned node; a stale one first. */
  public static Optional<Member> nextToMove(NodeDirectory nodes, VolumeRecord record) {
    return record.membership().members().stream()
        .filter(member -> !member.leaving() && isEvacuating(nodes, member.node()))
        .min(Comparator.comparing(Member::inSync))
        .filter(
            _ ->
                remaining(nodes, record).count() + Math.max(0, record.copiesMissing())
                    < record.spec().copiesToWrite());
  }
}
