package io.ashlar.node;

import io.ashlar.control.HostPort;
import io.ashlar.control.v1.NodeAddress;
import io.ashlar.guard.RareLog;
import io.ashlar.model.NodeId;
import io.ashlar.net.NettyTransport;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Passes the peer addresses from heartbeat responses to the transport. */
record PeerAddresses(NettyTransport transport) {
  private static final RareLog RARE = new RareLog(LoggerFactory.getLogger(PeerAddresses.class));

  void update(List<NodeAddress> peers) {
    peers.forEach(this::learn);
  }

  /** One invalid address must not hide the other peers. */
  private void learn(NodeAddress peer) {
    try {
      transport.learn(
          new NodeId(peer.getNodeId()), HostPort.parse(peer.getReplicationAddress()).address());
    } catch (IllegalArgumentException e) {
      RARE.warn(
          "bad_peer", "event=bad_peer peer={} reason=\"{}\"", peer.getNodeId(), e.getMessage());
    }
  }
}
