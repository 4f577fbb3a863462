package io.ashlar.controller.attachment.failover;

import io.ashlar.controller.platform.orchestrator.Machines;
import io.ashlar.controller.platform.orchestrator.Workloads;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.util.Set;
import java.util.TreeSet;

/**
 * Detaches the volumes of a deleted Node, once Kubernetes has removed their pods. Its kubelet can
 * no longer report the unmount, for which Kubernetes would wait six minutes. The pods are left to
 * Kubernetes, because they survive if the kubelet registers again in time.
 *
 * <p>It starts from the orchestrator's attachments, since Ashlar may already have revoked its own
 * and forgotten the node. Runs on the leader.
 */
public record DeletedNodeAttachments(Machines machines, Workloads workloads) {

  public void step() {
    workloads
        .attachments()
        .forEach((node, volumes) -> {
          if (machines.cached(node).isEmpty()) {
            detachUnused(node, volumes);
          }
        });
  }

  private void detachUnused(NodeId node, Set<VolumeId> attached) {
    Set<VolumeId> unused = new TreeSet<>(attached);
    workloads.on(node).forEach(pod -> unused.removeAll(pod.volumes()));
    // The cache may lack a Node that has just registered.
    if (!unused.isEmpty() && machines.read(node).isEmpty()) {
      workloads.forceDetach(node, unused);
    }
  }
}
