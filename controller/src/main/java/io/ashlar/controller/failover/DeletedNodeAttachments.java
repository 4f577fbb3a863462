package io.ashlar.controller.failover;

import io.ashlar.controller.nodes.NodeStatus;
import io.ashlar.controller.orchestrator.Machines;
import io.ashlar.controller.orchestrator.Workloads;
import io.ashlar.controller.reconcile.Cluster;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.util.Set;
import java.util.TreeSet;

/**
 * Detaches the volumes of a machine that still runs after its Node was deleted, once Kubernetes has
 * removed their pods. Its kubelet can no longer report the unmount, for which Kubernetes would wait
 * six minutes. The pods are left to Kubernetes, because they survive if the kubelet registers again
 * in time. Runs on the leader.
 */
public record DeletedNodeAttachments(Cluster cluster, Machines machines, Workloads workloads) {

  public void step() {
    for (NodeStatus node : cluster.nodes().all()) {
      if (node.reachable() && cluster.nodes().lacksMachine(node.id())) {
        detachUnused(node.id());
      }
    }
  }

  private void detachUnused(NodeId node) {
    Set<VolumeId> unused = new TreeSet<>();
    for (Versioned<VolumeRecord> stored : cluster.volumesOn(node)) {
      VolumeRecord volume = stored.value();
      if (volume.isPublishedOn(node)) {
        unused.add(volume.id());
      }
    }
    if (unused.isEmpty()) {
      return;
    }
    workloads.on(node).forEach(pod -> unused.removeAll(pod.volumes()));
    // Read last: without a Node, no pod can have been scheduled there since the listing.
    if (!unused.isEmpty() && machines.read(node).isEmpty()) {
      workloads.forceDetach(node, unused);
    }
  }
}
