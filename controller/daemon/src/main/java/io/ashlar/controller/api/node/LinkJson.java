package io.ashlar.controller.api.node;

import io.ashlar.model.NodeId;
import io.ashlar.network.LinkGraph;
import io.ashlar.network.LinkQuality;
import java.util.List;
import java.util.stream.Stream;

/** A node's link to a peer as the API shows it; nodes.yaml says what the fields mean. */
record LinkJson(
    String peer,
    String state,
    String detail,
    double loss,
    int roundTripMicros,
    int outages,
    int mtu) {
  static List<LinkJson> allOf(NodeId node, LinkGraph links) {
    return Stream.concat(links.reportedBy(node).keySet().stream(), links.faultyPeers(node).stream())
        .distinct()
        .sorted()
        .map(peer -> of(peer, links.between(node, peer).orElseThrow()))
        .toList();
  }

  private static LinkJson of(NodeId peer, LinkQuality link) {
    return new LinkJson(
        peer.value(),
        link.state().text(),
        link.evidence(),
        link.loss(),
        link.roundTripMicros(),
        link.outageAges().size(),
        link.frameBytes());
  }
}
