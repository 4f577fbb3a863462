package io.ashlar.node.network;

import io.ashlar.control.network.LinkMapping;
import io.ashlar.control.v1.NetworkReport;
import io.ashlar.control.v1.NodeAddress;
import io.ashlar.env.Clock;
import io.ashlar.model.NodeId;
import io.ashlar.network.LinkHistory;
import io.ashlar.network.LinkQuality;
import io.ashlar.network.ProbeResult;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Chooses the peers to probe, and reports their links. A round tries a few peers in turn and those
 * that have shown a fault, so a healthy cluster costs each node the same whatever its size.
 * Confined to one thread.
 */
final class PeerProbes {
  static final int PEERS_PER_ROUND = 4;
  static final int GOOD_LINKS_REPORTED = 16;

  @FunctionalInterface
  interface Prober {
    CompletableFuture<ProbeResult> probe(String address);
  }

  private final NodeId self;
  private final Prober prober;
  private final Clock clock;
  private final Map<NodeAddress, LinkHistory> histories = new HashMap<>();

  /**
   * The rotation continues after this node. Each starts behind itself, which spreads the probes.
   */
  private String last;

  PeerProbes(NodeId self, Prober prober, Clock clock) {
    this.self = self;
    this.prober = prober;
    this.clock = clock;
    this.last = self.value();
  }

  /** Blocks until all probes have ended. */
  NetworkReport.Builder round(List<NodeAddress> nodes) {
    histories.keySet().retainAll(new HashSet<>(nodes)); // a peer with a new address starts afresh
    Map<NodeAddress, CompletableFuture<ProbeResult>> probes = new HashMap<>();
    Stream.concat(next(nodes).stream(), watched())
        .forEach(peer -> probes.put(peer, prober.probe(peer.getReplicationAddress())));
    probes.forEach((peer, probe) ->
        histories.computeIfAbsent(peer, _ -> new LinkHistory()).add(probe.join(), clock.nanos()));

    NetworkReport.Builder report =
        NetworkReport.newBuilder()
            .setReachesPeer(
                probes.values().stream()
                    .anyMatch(it -> it.join().kind() == ProbeResult.Kind.PASSED));
    Stream<NodeAddress> good = known().filter(peer -> !isWatched(peer)).limit(GOOD_LINKS_REPORTED);
    for (NodeAddress peer : Stream.concat(watched(), good).limit(LinkMapping.LINKS_MAX).toList()) {
      LinkQuality link = histories.get(peer).quality(clock.nanos());
      if (!link.reachable()) {
        report.addUnreachablePeers(peer.getNodeId());
      }
      report.addLinks(LinkMapping.message(peer.getNodeId(), link));
    }
    return report;
  }

  /** Whether a link has shown a fault recently. */
  boolean suspectsPeer() {
    return watched().findAny().isPresent();
  }

  private Stream<NodeAddress> known() {
    return histories.keySet().stream().sorted(after(self.value()));
  }

  private Stream<NodeAddress> watched() {
    return known().filter(this::isWatched).limit(LinkMapping.LINKS_MAX);
  }

  private boolean isWatched(NodeAddress peer) {
    LinkHistory history = histories.get(peer);
    return history != null && history.needsWatching(clock.nanos());
  }

  private List<NodeAddress> next(List<NodeAddress> nodes) {
    List<NodeAddress> next =
        nodes.stream()
            .filter(it -> !it.getNodeId().equals(self.value()) && !isWatched(it))
            .sorted(after(last))
            .limit(PEERS_PER_ROUND)
            .toList();
    if (!next.isEmpty()) {
      last = next.getLast().getNodeId();
    }
    return next;
  }

  private static Comparator<NodeAddress> after(String name) {
    return Comparator.comparing((NodeAddress it) -> it.getNodeId().compareTo(name) <= 0)
        .thenComparing(NodeAddress::getNodeId);
  }
}
