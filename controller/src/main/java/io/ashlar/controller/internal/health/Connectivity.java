package io.ashlar.controller.internal.health;

import io.ashlar.env.Clock;
import io.ashlar.model.NodeId;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Which live nodes cannot reach each other's replication addresses, from the probes that their
 * heartbeats report. Nothing of it is stored. Thread-safe.
 *
 * <p>A node is <em>cut off</em> if the fault is evidently its own, because a majority of the nodes
 * works without it. If the whole network fails, or one of two nodes, no node is cut off.
 */
public final class Connectivity {
  /** Probes from and to a node that has just started or returned may still show its absence. */
  static final Duration SETTLE_TIME = Duration.ofSeconds(10);

  private static final Duration VIEW_AGE_MAX = Duration.ofSeconds(1);

  /**
   * One node's heartbeat.
   *
   * @param hasPool without one, no peer needs to reach it
   * @param missingNetwork its storage network, if it has no address there
   */
  public record Report(
      long instance,
      boolean hasPool,
      Set<NodeId> unreachable,
      boolean reachesPeer,
      String missingNetwork) {}

  private record Reported(Report report, long sinceNanos) {}

  private record Verdicts(
      long atNanos, SortedMap<NodeId, SortedSet<NodeId>> broken, Map<NodeId, Long> cutOffSince) {}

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
    this.verdicts = new Verdicts(clock.nanos(), new TreeMap<>(), Map.of());
  }

  public void report(NodeId node, Report report) {
    reports.compute(
        node,
        (_, old) ->
            new Reported(
                report,
                old != null && old.report.instance == report.instance
                    ? old.sinceNanos
                    : clock.nanos()));
  }

  /** The node has timed out, was deleted, or does not probe. */
  public void forget(NodeId node) {
    reports.remove(node);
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
    Map<NodeId, Report> settled = new HashMap<>();
    reports.forEach(
        (node, it) -> {
          if (now - it.sinceNanos >= SETTLE_TIME.toNanos() && alive.test(node)) {
            settled.put(node, it.report);
          }
        });
    SortedMap<NodeId, SortedSet<NodeId>> broken = new TreeMap<>();
    settled.forEach(
        (from, report) ->
            report.unreachable.stream()
                .filter(
                    to -> !to.equals(from) && settled.containsKey(to) && settled.get(to).hasPool)
                .forEach(to -> broken.computeIfAbsent(from, _ -> new TreeSet<>()).add(to)));
    Map<NodeId, Long> since = new HashMap<>();
    cutOff(settled, broken)
        .forEach(node -> since.put(node, verdicts.cutOffSince.getOrDefault(node, now)));
    verdicts = new Verdicts(now, broken, since);
    return verdicts;
  }

  /** Only a node that reaches some peer can testify against another. */
  private static Set<NodeId> cutOff(
      Map<NodeId, Report> nodes, Map<NodeId, SortedSet<NodeId>> broken) {
    long connected = nodes.values().stream().filter(Report::reachesPeer).count();
    Set<NodeId> cutOff = new HashSet<>();
    Map<NodeId, Integer> witnesses = new HashMap<>();
    broken.forEach(
        (from, peers) -> {
          if (nodes.get(from).reachesPeer) {
            peers.forEach(to -> witnesses.merge(to, 1, Integer::sum));
          } else if (2 * connected > nodes.size()) {
            cutOff.add(from);
          }
        });
    witnesses.forEach(
        (node, count) -> {
          if (2 * count > nodes.size()) {
            cutOff.add(node);
          }
        });
    return cutOff;
  }
}
