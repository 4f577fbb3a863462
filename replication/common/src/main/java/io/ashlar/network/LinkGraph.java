package io.ashlar.network;

import io.ashlar.model.NodeId;
import io.ashlar.model.PeerAdvice;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Concludes from all nodes' link reports which node is at fault, and where a volume can be used.
 * Pure and immutable.
 *
 * <p>A node is a <em>culprit</em> if it has a faulty link, and its links to two healthier peers are
 * disturbed while the link between those is not. So faults that are confined to one node never
 * blame another, and a fault of the whole network or of one pair blames none.
 */
public final class LinkGraph {
  private final Set<NodeId> witnesses;
  private final Map<NodeId, Map<NodeId, LinkQuality>> reports;
  private final Map<NodeId, Set<NodeId>> disturbed = new HashMap<>();
  private final NavigableSet<NodeId> culprits = new TreeSet<>();

  /**
   * @param witnesses the live nodes that reach at least one peer
   * @param storage the nodes that have a pool
   * @param reports by reporting node and peer; a link without one counts as good
   */
  public LinkGraph(
      Set<NodeId> witnesses, Set<NodeId> storage, Map<NodeId, Map<NodeId, LinkQuality>> reports) {
    this.witnesses = witnesses;
    this.reports = reports;
    reports.forEach((from, links) ->
        links.forEach((to, link) -> {
          if (link.isDisturbed()) {
            disturbed.computeIfAbsent(from, _ -> new HashSet<>()).add(to);
            disturbed.computeIfAbsent(to, _ -> new HashSet<>()).add(from);
          }
        }));
    disturbed.keySet().stream().filter(this::standsOut).forEach(culprits::add);
    // Only a majority can tell whose fault it is.
    long sound = witnesses.stream().filter(node -> !culprits.contains(node)).count();
    if (sound
        <= storage.stream()
            .filter(it -> culprits.contains(it) || !witnesses.contains(it))
            .count()) {
      culprits.clear();
    }
  }

  private boolean standsOut(NodeId node) {
    List<NodeId> healthier =
        disturbed.get(node).stream()
            .filter(witnesses::contains)
            .filter(peer -> disturbed.get(peer).size() < disturbed.get(node).size())
            .toList();
    return healthier.stream()
        .filter(peer -> isFaulty(node, peer))
        .anyMatch(
            one -> healthier.stream().anyMatch(other -> !other.equals(one) && isClean(one, other)));
  }

  /** Whether no link is disturbed. */
  public boolean isClean() {
    return disturbed.isEmpty();
  }

  public SortedSet<NodeId> culprits() {
    return Collections.unmodifiableSortedSet(culprits);
  }

  /** Whether it is a culprit, or one end of a single faulty link that no culprit explains. */
  public boolean isSingledOut(NodeId node) {
    return culprits.contains(node)
        || faultyPeers(node).stream().filter(peer -> !culprits.contains(peer)).count() == 1;
  }

  /** By peer. */
  public Map<NodeId, LinkQuality> reportedBy(NodeId node) {
    return reports.getOrDefault(node, Map.of());
  }

  /** The peers to which a node has a faulty link, by the report of either end. */
  public List<NodeId> faultyPeers(NodeId node) {
    return disturbed.getOrDefault(node, Set.of()).stream()
        .filter(peer -> isFaulty(node, peer))
        .sorted()
        .toList();
  }

  /** The worse of the two ends' reports. */
  public Optional<LinkQuality> between(NodeId one, NodeId other) {
    return bothEnds(one, other)
        .max(Comparator.comparing(LinkQuality::state).thenComparingDouble(LinkQuality::loss));
  }

  private Stream<LinkQuality> bothEnds(NodeId one, NodeId other) {
    return Stream.of(reportedBy(one).get(other), reportedBy(other).get(one))
        .filter(Objects::nonNull);
  }

  private boolean isClean(NodeId one, NodeId other) {
    return !disturbed.getOrDefault(one, Set.of()).contains(other);
  }

  public boolean isFaulty(NodeId one, NodeId other) {
    return !isClean(one, other) && bothEnds(one, other).anyMatch(LinkQuality::isFaulty);
  }

  public boolean stallsWrites(NodeId from, NodeId to) {
    return affects(from, to, LinkQuality::stallsWrites);
  }

  /** Whether the only evidence against the link is that new connections fail. */
  public boolean failsOnlyToConnect(NodeId from, NodeId to) {
    return stallsWrites(from, to)
        && bothEnds(from, to)
            .noneMatch(it ->
                it.isFlapping() || it.dropsLargeFrames() || (it.reachable() && it.isFaulty()));
  }

  /** Like {@link #stallsWrites}, but packet loss of any degree counts. */
  public boolean delaysWrites(NodeId from, NodeId to) {
    return affects(from, to, LinkQuality::isFaulty);
  }

  /**
   * A firewall can block connections in one direction only, so the other end's failure to connect
   * does not count.
   */
  private boolean affects(NodeId from, NodeId to, Predicate<LinkQuality> fault) {
    if (isClean(from, to)) {
      return false;
    }
    LinkQuality own = reportedBy(from).get(to);
    LinkQuality reverse = reportedBy(to).get(from);
    return (own != null && fault.test(own))
        || (reverse != null && (reverse.reachable() ? fault.test(reverse) : reverse.isFlapping()));
  }

  /** The advice for a coordinator, about the nodes of its volume's replicas. */
  public PeerAdvice advice(
      NodeId coordinator, List<NodeId> replicas, Predicate<NodeId> down, boolean operationWaits) {
    return new PeerAdvice(
        Stream.concat(replicas.stream(), Stream.of(coordinator))
            .filter(down.or(culprits::contains))
            .collect(Collectors.toSet()),
        replicas.stream()
            .filter(node -> delaysWrites(coordinator, node))
            .collect(Collectors.toSet()),
        operationWaits);
  }

  /**
   * The nodes that a volume's pods must leave or avoid, because links block its writes at the
   * attached node. Empty if they do not, or if it would fare no better elsewhere.
   *
   * @param inSync the live nodes with an in-sync replica
   * @param candidates the live nodes that have a replica, or could get one
   */
  public Set<NodeId> toAvoid(
      NodeId attached, List<NodeId> inSync, Set<NodeId> candidates, int copiesToWrite) {
    if (!isSingledOut(attached)) {
      return Set.of();
    }
    List<NodeId> beyond = inSync.stream().filter(node -> stallsWrites(attached, node)).toList();
    if (inSync.size() - beyond.size() >= copiesToWrite || culprits.containsAll(beyond)) {
      return Set.of();
    }
    List<NodeId> sound =
        candidates.stream().filter(it -> witnesses.contains(it) && !culprits.contains(it)).toList();
    if (culprits.contains(attached)) {
      return sound.size() >= copiesToWrite ? Set.of(attached) : Set.of();
    }
    // Either end of a single link may be at fault. A third node needs to evict neither.
    boolean hasThirdNode =
        sound.stream()
            .anyMatch(third ->
                isClean(third, attached) && inSync.stream().allMatch(it -> isClean(third, it)));
    return hasThirdNode && sound.size() >= copiesToWrite
        ? Stream.concat(Stream.of(attached), beyond.stream()).collect(Collectors.toSet())
        : Set.of();
  }
}
