package io.ashlar.node.agent;

import io.ashlar.control.v1.HeartbeatReply;
import io.ashlar.control.v1.HeartbeatRequest;
import io.ashlar.control.v1.NodeAddress;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/** This node's copy of one controller's peer list. Confined to that connection's thread. */
final class KnownPeers {
  private final Map<String, NodeAddress> peers = new TreeMap<>();

  /** Empty before the first response. */
  private OptionalLong version = OptionalLong.empty();

  void addVersionTo(HeartbeatRequest.Builder request) {
    version.ifPresent(request::setPeersVersion);
  }

  /** Applies the response to the latest request, and returns the complete list. */
  List<NodeAddress> update(HeartbeatReply reply) {
    if (!reply.getPeerChangesOnly()) {
      peers.clear();
    }
    reply.getRemovedPeersList().forEach(peers::remove);
    reply.getPeersList().forEach(peer -> peers.put(peer.getNodeId(), peer));
    version =
        reply.hasPeersVersion() ? OptionalLong.of(reply.getPeersVersion()) : OptionalLong.empty();
    return List.copyOf(peers.values());
  }
}
