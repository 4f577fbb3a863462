package io.ashlar.controller.telemetry;

import io.ashlar.control.v1.NodeStatsGrpc;
import io.ashlar.control.v1.NodeStatsReply;
import io.ashlar.control.v1.NodeStatsRequest;
import io.ashlar.controller.nodes.NodeChannels;
import io.ashlar.model.NodeId;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The nodes' disks, space usage, I/O counters and resyncs. Thread-safe. */
public final class NodeStats {
  private static final Logger log = LoggerFactory.getLogger(NodeStats.class);

  private final NodeChannels channels;
  private final OnDemand<NodeId, NodeStatsReply> samples = new OnDemand<>(this::query);

  public NodeStats(NodeChannels channels) {
    this.channels = channels;
  }

  /** Omits nodes that are unreachable, slow, or run the first release. */
  public Map<NodeId, NodeStatsReply> of(List<NodeId> nodes) {
    return samples.get(nodes);
  }

  public void invalidate(NodeId node) {
    samples.invalidate(node);
  }

  private Optional<NodeStatsReply> query(NodeId node) {
    try {
      return channels
          .to(node)
          .map(
              channel ->
                  NodeStatsGrpc.newBlockingStub(channel)
                      .withDeadlineAfter(OnDemand.TIMEOUT)
                      .get(NodeStatsRequest.getDefaultInstance()));
    } catch (StatusRuntimeException failed) {
      log.debug("no statistics node={} error={}", node, failed.getMessage());
      return Optional.empty();
    }
  }
}
