package io.ashlar.controller.platform.orchestrator;

import io.ashlar.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The orchestrator's nodes. */
public interface Machines {
  /** From a cache; does not block. Empty if the node was deleted. */
  Optional<Machine> cached(NodeId node);

  /** The nodes that are ready. From a cache. */
  default List<NodeId> ready() {
    return List.of();
  }

  /** A consistent read; throws if the orchestrator does not respond. */
  Optional<Machine> read(NodeId node);

  /** The orchestrator's own heartbeat of a node; {@code renewal} changes with every beat. */
  record NodeLease(String renewal, Duration duration) {}

  /** A consistent read. Empty if there is no lease. */
  Optional<NodeLease> lease(NodeId node);

  /** Whether the node's kubelet has registered the CSI driver. From a cache. */
  default boolean hasDriver(NodeId node) {
    return true;
  }

  /** The boot ID of a node whose kubelet reports a shutdown. From a cache. */
  default Optional<String> stoppingBootId(NodeId node) {
    return Optional.empty();
  }

  /** Empty unless the nodes' disks come from claims. */
  default Optional<PoolClaims> poolClaims() {
    return Optional.empty();
  }

  /** Closes a node to new pods, or opens it again. Idempotent. */
  void quarantine(NodeId node, boolean quarantined);
}
