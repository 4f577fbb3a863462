package io.ashlar.node.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.v1.NetworkReport;
import io.ashlar.control.v1.NodeAddress;
import io.ashlar.model.NodeId;
import io.ashlar.network.LinkHistory;
import io.ashlar.network.ProbeResult;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PeerProbesTest {
  private final Set<String> down = new HashSet<>();
  private final List<Set<String>> dialled = new ArrayList<>();
  private final PeerProbes probes =
      new PeerProbes(
          new NodeId("n05"),
          address -> {
            dialled.getLast().add(address);
            return CompletableFuture.completedFuture(
                ProbeResult.of(
                    down.contains(address) ? ProbeResult.Kind.REFUSED : ProbeResult.Kind.PASSED));
          },
          () -> 0);

  private static NodeAddress node(String name, String address) {
    return NodeAddress.newBuilder().setNodeId(name).setReplicationAddress(address).build();
  }

  private NetworkReport rounds(int count, List<NodeAddress> nodes) {
    NetworkReport last = null;
    for (int round = 0; round < count; round++) {
      dialled.add(new HashSet<>());
      last = probes.round(nodes).build();
    }
    return last;
  }

  @Test
  void everyPeerGetsItsTurnAtABoundedCost() throws Exception {
    List<NodeAddress> nodes =
        IntStream.range(0, 41).mapToObj("n%02d"::formatted).map(it -> node(it, it + ":1")).toList();

    assertThat(rounds(10, nodes).getUnreachablePeersList()).isEmpty();
    assertThat(dialled).allMatch(it -> it.size() == PeerProbes.PEERS_PER_ROUND);
    assertThat(dialled.stream().flatMap(Set::stream).distinct())
        .hasSize(40)
        .doesNotContain("n05:1");

    down.add("n03:1");
    assertThat(rounds(14, nodes).getLinksList())
        .hasSize(1 + PeerProbes.GOOD_LINKS_REPORTED)
        .filteredOn(it -> !it.getReachable())
        .extracting(it -> it.getPeer())
        .containsExactly("n03");
  }

  @Test
  void aPeerIsReportedAfterSeveralFailuresUntilItRespondsOrMoves() throws Exception {
    List<NodeAddress> nodes = List.of(node("a", "a:1"), node("b", "b:1"));
    down.add("a:1");
    assertThat(rounds(LinkHistory.FAILURES_TO_REPORT - 1, nodes).getUnreachablePeersList())
        .isEmpty();
    assertThat(rounds(1, nodes).toBuilder().clearLinks().build())
        .isEqualTo(
            NetworkReport.newBuilder().addUnreachablePeers("a").setReachesPeer(true).build());

    down.add("b:1");
    assertThat(rounds(9, nodes).toBuilder().clearLinks().build())
        .isEqualTo(
            NetworkReport.newBuilder().addUnreachablePeers("a").addUnreachablePeers("b").build());

    down.remove("b:1");
    down.add("a:2");
    assertThat(rounds(1, List.of(node("a", "a:2"), node("b", "b:1"))).getUnreachablePeersList())
        .isEmpty();
  }

  @Test
  void aListeningPortIsMeasuredEvenIfItsDaemonIsStuck() throws Exception {
    InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
    try (TcpProber tcp = new TcpProber();
        ServerSocket open = new ServerSocket(0, 1, loopback);
        Socket notListening = new Socket()) {
      notListening.bind(new InetSocketAddress(loopback, 0));
      String accepting = "127.0.0.1:" + open.getLocalPort();

      ProbeResult measured = tcp.probe(accepting).join();
      assertThat(measured.kind()).isEqualTo(ProbeResult.Kind.PASSED);
      assertThat(measured.packets()).isPositive();
      assertThat(measured.lost()).isZero();
      assertThat(measured.frameBytes()).isGreaterThanOrEqualTo(1500);

      for (String closed : List.of("127.0.0.1:" + notListening.getLocalPort(), "no port")) {
        assertThat(tcp.probe(closed).join().kind()).isEqualTo(ProbeResult.Kind.REFUSED);
      }
    }
  }
}
