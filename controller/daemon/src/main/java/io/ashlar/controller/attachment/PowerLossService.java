package io.ashlar.controller.attachment;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.directory.AgentException;
import io.ashlar.controller.directory.NodeStatus;
import io.ashlar.controller.directory.telemetry.NodeStats;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.NodeId;
import java.util.List;
import java.util.Optional;

/** Lists and ends the waits for missing replicas after a power loss. */
public final class PowerLossService {
  private final Cluster cluster;
  private final NodeStats stats;

  public PowerLossService(Cluster cluster, NodeStats stats) {
    this.cluster = cluster;
    this.stats = stats;
  }

  public List<VolumeWait> waits() {
    VolumeWait.Detector detector =
        detector(cluster.nodes().all().stream().map(NodeStatus::id).toList());
    return cluster.volumes().cached().values().stream()
        .flatMap(volume -> detector.of(volume).stream())
        .toList();
  }

  /** Returns the nodes that the volume continues without; empty if it was not waiting. */
  public Optional<List<String>> stopWaiting(VolumeRecord volume) {
    List<NodeId> nodes = volume.indexTerms().stream().sorted().map(NodeId::new).toList();
    Optional<List<String>> ended = detector(nodes).of(volume).map(this::stop);
    nodes.forEach(stats::invalidate);
    return ended;
  }

  private VolumeWait.Detector detector(List<NodeId> nodes) {
    return new VolumeWait.Detector(stats.of(nodes), cluster.nodes()::isReachable);
  }

  private List<String> stop(VolumeWait wait) {
    if (wait.volume().operations().fencing().isPresent()) {
      throw new RefusedException(Kind.IN_PROGRESS, "the previous node is still being fenced");
    }
    NodeId node = wait.node();
    if (wait.volume().attachedTo(node) && !cluster.nodes().isReachable(node)) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "it is attached to node %s, which is unreachable; first move its pod, or without"
              + " Kubernetes run 'ashlar volume detach %s --force'",
          node,
          wait.volume().id());
    }
    try {
      return cluster.agents().stopWaiting(node, wait.volume().id());
    } catch (AgentException failed) {
      Kind kind =
          switch (failed.kind()) {
            case OVER -> Kind.IN_PROGRESS;
            case UNREACHABLE -> Kind.UNREACHABLE;
            case REFUSED, FAILED -> Kind.WRONG_STATE;
          };
      throw new RefusedException(kind, "%s", failed.getMessage());
    }
  }
}
