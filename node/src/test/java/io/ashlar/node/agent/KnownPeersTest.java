package io.ashlar.node.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.v1.HeartbeatReply;
import io.ashlar.control.v1.HeartbeatRequest;
import io.ashlar.control.v1.NodeAddress;
import org.junit.jupiter.api.Test;

final class KnownPeersTest {
  private static final NodeAddress A = peer("a", "a:1");
  private static final NodeAddress B = peer("b", "b:1");
  private static final NodeAddress C = peer("c", "c:1");

  private final KnownPeers peers = new KnownPeers();

  private static NodeAddress peer(String node, String address) {
    return NodeAddress.newBuilder().setNodeId(node).setReplicationAddress(address).build();
  }

  private static HeartbeatReply.Builder reply(long version) {
    return HeartbeatReply.newBuilder().setPeersVersion(version);
  }

  private HeartbeatRequest request() {
    HeartbeatRequest.Builder request = HeartbeatRequest.newBuilder();
    peers.addVersionTo(request);
    return request.build();
  }

  @Test
  void changesApplyToTheCopy() {
    assertThat(request().hasPeersVersion()).isFalse();
    peers.update(reply(1).addPeers(A).addPeers(B).addPeers(C).build());

    NodeAddress moved = peer("b", "moved:1");
    HeartbeatReply changes =
        reply(2).setPeerChangesOnly(true).addPeers(moved).addRemovedPeers("c").build();
    assertThat(peers.update(changes)).containsExactly(A, moved);
    assertThat(request().getPeersVersion()).isEqualTo(2);
  }

  @Test
  void aControllerThatWasRolledBackReplacesTheCopyAndItsVersion() {
    peers.update(reply(1).addPeers(A).addPeers(B).build());

    assertThat(peers.update(HeartbeatReply.newBuilder().addPeers(C).build())).containsExactly(C);
    assertThat(request().hasPeersVersion()).isFalse();
  }
}
