package io.ashlar.controller.platform.orchestrator;

import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The orchestrator's pods and attachments. Calls block, and throw if it does not respond. */
public interface Workloads {
  List<Workload> on(NodeId node);

  /** From a cache; does not block. */
  default List<PendingPod> pending() {
    return List.of();
  }

  /** The attachments that are not being deleted, also those of deleted nodes. From a cache. */
  default Map<NodeId, Set<VolumeId>> attachments() {
    return Map.of();
  }

  /** Deletes a pod with its grace period. */
  void restart(Workload pod);

  /**
   * Deletes a pod without waiting for its node, and marks it as failed if its owner holds on to it.
   * Its volumes must be fenced. After an error, the pod may still be listed, as terminating.
   */
  void forceDelete(Workload pod);

  /** The volumes that the orchestrator believes to be attached to a node. */
  Set<VolumeId> attachedTo(NodeId node);

  /** Has the orchestrator detach volumes without waiting for the node to unmount them. */
  void forceDetach(NodeId node, Set<VolumeId> volumes);
}
