package io.ashlar.controller.directory.health;

import io.ashlar.env.Clock;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import io.ashlar.network.LinkGraph;
import io.ashlar.network.LinkQuality;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The links between the nodes' replication addresses, from the probes that their heartbeats report.
 * Nothing of it is stored. Thread-safe.
 *
 * <p>A node is <em>cut off</em> if {@link LinkGraph} finds it at fault, whether its links are down
 * or only unreliable. If the whole network fails, or one of two nodes, no node is cut off.
 */
public final class Connectivity {
  /** Probes from and to a node that has just started or returned may still show its absence. */
  static final Duration SETTLE_TIME = Duration.ofSeconds(10);

  /** How long links must block a volume before it moves. Nodes notice a common fault one by one. */
  public static final Duration OBSERVATION_TIME = Duration.ofSeconds(15);

  /** Nodes probe every two seconds. */
  private static final Duration LATEST_PROBE_AGE = Duration.ofSeconds(2);

  private static final Duration VIEW_AGE_MAX = Duration.ofSeconds(1);

  /**
   * One node's heartbeat.
   *
   * @param hasPool without one, no peer needs to reach it
   * @param missingNetwork its storage network, if it has no address there
   * @param connectedVolumes their established connections work, although a probe has failed
   * @param socketError why it can create no socket, or empty
   */
  public record Report(
      long instance,
      boolean hasPool,
      Map<NodeId, LinkQuality> links,
      boolean reachesPeer,
      String missingNetwork,
      Set<String> connectedVolumes,
      String socketError) {}

  /**
   * @param startedNanos when this instance of the daemon first reported
   * @param sinceNanos the same, or its return after a heartbeat timeout
   */
  private record Reported(Report report, long startedNanos, long sinceNanos) {}

  private record Verdicts(
      long atNanos,
      LinkGraph graph,
      SortedMap<NodeId, SortedSet<NodeId>> broken,
      Map<NodeId, Long> cutOffSince) {}

  private final Clock clock;
  private final Predicate<NodeId> alive;
  private final Map<NodeId, Reported> reports = new ConcurrentHashMap<>();
  private volatile Verdicts verdicts;

  /**
   * @param alive whether a node sends heartbeats; must take no lock
   */
  public Connectivity(Clock clock, Predicate<NodeId> alive) {
    this.clock = clock;
    this.alive = alive;
    this.verdicts =
        new Verdicts(
            clock.nanos(), new LinkGraph(Set.of(), Set.of(), Map.of()), new TreeMap<>(), Map.of());
  }

  public void report(NodeId node, Report report) {
    reports.compute(
        node,
        (_, old) ->
            old != null && old.report.instance == report.instance
                ? new Reported(report, old.startedNanos, old.sinceNanos)
                : new Reported(report, clock.nanos(), clock.nanos()));
  }

  /** The node sends heartbeats again after a timeout. */
  public void returned(NodeId node) {
    reports.computeIfPresent(
        node, (_, old) -> new Reported(old.report, old.startedNanos, clock.nanos()));
  }

  /** The node was deleted, or does not probe. */
  public void forget(NodeId node) {
    reports.remove(node);
  }

  public LinkGraph links() {
    return current().graph;
  }

  /**
   * Whether the probes of several connected nodes time out. If only its daemon were down, they
   * would be refused.
   */
  public boolean dropsProbes(NodeId node) {
    return severalReport(node, link -> !link.reachable() && timedOutWithin(link, SETTLE_TIME));
  }

  /** Like {@link #dropsProbes}, but by the latest probes alone. */
  public boolean hasJustDroppedProbes(NodeId node) {
    return severalReport(node, link -> timedOutWithin(link, LATEST_PROBE_AGE));
  }

  private static boolean timedOutWithin(LinkQuality link, Duration age) {
    return !link.since(age.toSeconds()).outageAges().isEmpty();
  }

  private boolean severalReport(NodeId node, Predicate<LinkQuality> which) {
    return reports.entrySet().stream()
            .filter(it -> alive.test(it.getKey()) && it.getValue().report.reachesPeer)
            .flatMap(it -> Stream.ofNullable(it.getValue().report.links.get(node)))
            .filter(which)
            .count()
        > 1;
  }

  /** For each node, the live peers that it cannot reach; only nodes that have any. */
  public SortedMap<NodeId, SortedSet<NodeId>> brokenLinks() {
    return Collections.unmodifiableSortedMap(current().broken);
  }

  /** False without evidence, and if either node sends no heartbeats. */
  public boolean isBroken(NodeId from, NodeId to) {
    return current().broken.getOrDefault(from, Collections.emptySortedSet()).contains(to);
  }

  public boolean isCutOff(NodeId node) {
    return current().cutOffSince.containsKey(node);
  }

  /** Zero if it is not. */
  public Duration cutOffFor(NodeId node) {
    Long since = current().cutOffSince.get(node);
    return since == null ? Duration.ZERO : Duration.ofNanos(clock.nanos() - since);
  }

  /** The storage network in which a live node has no address. */
  public Optional<String> missingNetwork(NodeId node) {
    return Optional.ofNullable(reports.get(node))
        .map(it -> it.report.missingNetwork)
        .filter(it -> !it.isEmpty() && alive.test(node));
  }

  /**
   * Whether the node says that the volume's coordinator gets responses from all in-sync replicas.
   */
  public boolean isConnected(NodeId node, VolumeId volume) {
    Reported reported = reports.get(node);
    return reported != null
        && alive.test(node)
        && reported.report.connectedVolumes.contains(volume.value());
  }

  /** Why a live node can create no socket, if it cannot. */
  public Optional<String> socketError(NodeId node) {
    return Optional.ofNullable(reports.get(node))
        .map(it -> it.report.socketError)
        .filter(it -> !it.isEmpty() && alive.test(node));
  }

  private Verdicts current() {
    Verdicts known = verdicts;
    return isFresh(known) ? known : refresh();
  }

  private boolean isFresh(Verdicts known) {
    return clock.nanos() - known.atNanos < VIEW_AGE_MAX.toNanos();
  }

  private synchronized Verdicts refresh() {
    if (isFresh(verdicts)) {
      return verdicts;
    }
    long now = clock.nanos();

    Map<NodeId, Reported> known = Map.copyOf(reports);
    Set<NodeId> settled =
        select(
            known.keySet(),
            node -> now - known.get(node).sinceNanos >= SETTLE_TIME.toNanos() && alive.test(node));
    Map<NodeId, Map<NodeId, LinkQuality>> links = new HashMap<>();
    SortedMap<NodeId, SortedSet<NodeId>> broken = new TreeMap<>();
    for (NodeId from : settled) {
      Map<NodeId, LinkQuality> own = new TreeMap<>();
      known
          .get(from)
          .report
          .links
          .forEach((to, reported) -> {
            Reported peer = known.get(to);
            if (peer == null || !peer.report.hasPool || to.equals(from)) {
              return;
            }
            // A reboot is no fault of the link. A link that flaps takes the heartbeats with it.
            LinkQuality link =
                reported.since(
                    Duration.ofNanos(now - peer.startedNanos).minus(SETTLE_TIME).toSeconds());
            if (settled.contains(to) || link.isFlapping()) {
              own.put(to, link);
            }
            if (settled.contains(to) && link.isBroken()) {
              broken.computeIfAbsent(from, _ -> new TreeSet<>()).add(to);
            }
          });
      links.put(from, own);
    }
    LinkGraph graph =
        new LinkGraph(
            select(settled, node -> known.get(node).report.reachesPeer),
            select(settled, node -> known.get(node).report.hasPool),
            links);
    Map<NodeId, Long> since = new HashMap<>();
    graph.culprits().forEach(node -> since.put(node, verdicts.cutOffSince.getOrDefault(node, now)));
    verdicts = new Verdicts(now, graph, broken, since);
    return verdicts;
  }

  private static Set<NodeId> select(Set<NodeId> nodes, Predicate<NodeId> which) {
    return nodes.stream().filter(which).collect(Collectors.toSet());
  }
}
