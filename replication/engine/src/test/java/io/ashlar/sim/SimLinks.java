package io.ashlar.sim;

import static io.ashlar.sim.SimCluster.SECOND;

import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.model.PeerAdvice;
import io.ashlar.network.LinkGraph;
import io.ashlar.network.LinkHistory;
import io.ashlar.network.LinkQuality;
import io.ashlar.network.ProbeResult;
import io.ashlar.network.ProbeResult.Kind;
import io.ashlar.runtime.VolumeCoordinator;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The nodes' probes and heartbeats on the simulated network. Production code turns them into the
 * controller's advice, and says which nodes the volume should leave.
 */
final class SimLinks {
  /** How long a link counts as flapping after its last outage. */
  static final long FLAP_MEMORY = 60 * SECOND;

  private static final long HEARTBEAT_TIMEOUT = 5 * SECOND;
  private static final long SETTLE_TIME = 10 * SECOND;
  private static final int PACKETS = 32;

  private final SimCluster cluster;
  private final SimRng rng;
  private final Map<NodeId, Reporter> reporters = new TreeMap<>();
  private LinkGraph graph = new LinkGraph(Set.of(), Set.of(), Map.of());

  private static final class Reporter {
    final Map<NodeId, LinkHistory> histories = new TreeMap<>();
    boolean reachesPeer = true;
    long heardAt;
    long returnedAt;
  }

  SimLinks(SimCluster cluster, SimRng rng) {
    this.cluster = cluster;
    this.rng = rng;
    cluster.nodes().forEach(node -> reporters.put(node.id(), new Reporter()));
  }

  void start() {
    cluster.records().adviseBy(this::advice);
    cluster.nodes().forEach(this::probe);
    heartbeats();
  }

  /** A node under a new name. Its former name stays silent. */
  void joined(NodeId node) {
    reporters.put(node, new Reporter());
  }

  private long now() {
    return cluster.events().now();
  }

  private void probe(SimNode node) {
    Reporter reporter = reporters.get(node.id());
    List<Kind> kinds = new ArrayList<>();
    if (!node.up()) {
      reporter.histories.clear();
    }
    for (SimNode peer : cluster.nodes()) {
      if (peer != node && node.up()) {
        ProbeResult result = probe(node.id(), peer);
        reporter.histories.computeIfAbsent(peer.id(), _ -> new LinkHistory()).add(result, now());
        kinds.add(result.kind());
      }
    }
    reporter.reachesPeer = kinds.contains(Kind.PASSED);
    long took =
        kinds.contains(Kind.TIMED_OUT) || kinds.contains(Kind.LARGE_FRAMES_LOST)
            ? 3 * SECOND / 2
            : 0;
    cluster.events().after(2 * SECOND + took + rng.between(0, SECOND / 2), () -> probe(node));
  }

  private ProbeResult probe(NodeId from, SimNode to) {
    SimNetwork network = cluster.network();
    if (network.isCut(from, to.id()) || network.isCut(to.id(), from)) {
      return ProbeResult.of(Kind.TIMED_OUT);
    }
    if (!to.up()) {
      return ProbeResult.of(Kind.REFUSED);
    }
    int percent = network.lossPercent(from, to.id());
    int lost = (int) IntStream.range(0, PACKETS).filter(_ -> rng.nextInt(100) < percent).count();
    return new ProbeResult(
        network.dropsLargeFrames(from, to.id()) ? Kind.LARGE_FRAMES_LOST : Kind.PASSED,
        PACKETS,
        lost,
        100,
        9000);
  }

  private void heartbeats() {
    cluster.events().after(SECOND, this::heartbeats);
    for (SimNode node : cluster.nodes()) {
      Reporter reporter = reporters.get(node.id());
      if (node.up() && !node.paused() && !node.cutFromStore()) {
        reporter.returnedAt = isAlive(node.id()) ? reporter.returnedAt : now();
        reporter.heardAt = now();
      }
    }
    Set<NodeId> settled =
        nodes(it -> isAlive(it) && now() - reporters.get(it).returnedAt >= SETTLE_TIME);
    Map<NodeId, Map<NodeId, LinkQuality>> reports = new TreeMap<>();
    settled.forEach(from -> reports.put(from, report(from, settled)));
    graph =
        new LinkGraph(
            nodes(it -> settled.contains(it) && reporters.get(it).reachesPeer), settled, reports);
    if (now() / SECOND % 5 == 0) {
      cluster.nodes().forEach(this::prompt);
    }
  }

  private Map<NodeId, LinkQuality> report(NodeId from, Set<NodeId> settled) {
    Map<NodeId, LinkQuality> links = new TreeMap<>();
    reporters
        .get(from)
        .histories
        .forEach((to, history) -> {
          LinkQuality link = history.quality(now()).since(Long.MAX_VALUE);
          if (settled.contains(to) || link.isFlapping()) {
            links.put(to, link);
          }
        });
    return links;
  }

  private void prompt(SimNode node) {
    if (!graph.faultyPeers(node.id()).isEmpty() && !node.cutFromStore()) {
      node.runOnVolumeLoop(
          node.life(), () -> node.coordinator().ifPresent(VolumeCoordinator::recordMayHaveChanged));
    }
  }

  private Set<NodeId> nodes(Predicate<NodeId> which) {
    return reporters.keySet().stream().filter(which).collect(Collectors.toCollection(TreeSet::new));
  }

  long silentFor(NodeId node) {
    return now() - reporters.get(node).heardAt;
  }

  boolean isAlive(NodeId node) {
    return silentFor(node) <= HEARTBEAT_TIMEOUT;
  }

  boolean distrustsEvictedReplica() {
    return members().anyMatch(it -> !it.inSync() && !graph.faultyPeers(it.node()).isEmpty());
  }

  Set<NodeId> culprits() {
    return graph.culprits();
  }

  private Stream<Member> members() {
    return cluster.records().view().membership().members().stream();
  }

  private Optional<PeerAdvice> advice(SimNode caller) {
    return Optional.of(caller.id())
        .map(it ->
            graph.advice(it, members().map(Member::node).toList(), node -> !isAlive(node), false));
  }

  /** Empty unless links block the volume on that node. */
  Set<NodeId> toAvoid(NodeId attached) {
    return graph.toAvoid(
        attached,
        members().filter(Member::inSync).map(Member::node).filter(this::isAlive).toList(),
        nodes(this::isAlive),
        cluster.records().view().copiesToWrite());
  }
}
