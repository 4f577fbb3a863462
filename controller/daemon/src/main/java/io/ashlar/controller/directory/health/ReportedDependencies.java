package io.ashlar.controller.directory.health;

import io.ashlar.control.v1.DependencyReport;
import io.ashlar.control.v1.HeartbeatRequest;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.progress.DependencyProblem;
import io.ashlar.progress.DependencyProblem.Condition;
import io.ashlar.progress.DependencyProblem.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The dependency problems in the latest heartbeats of reachable nodes. Thread-safe. */
public final class ReportedDependencies {
  private static final int PER_NODE_MAX = 64;

  private final Predicate<NodeId> reachable;
  private final Map<NodeId, List<DependencyProblem>> byNode = new ConcurrentHashMap<>();

  public ReportedDependencies(Predicate<NodeId> reachable) {
    this.reachable = reachable;
  }

  /** Replaces what the node reported before. */
  public void report(HeartbeatRequest heartbeat, Instant now) {
    NodeId node = new NodeId(heartbeat.getNodeId());
    List<DependencyProblem> problems = new ArrayList<>();
    for (int i = 0; i < Math.min(PER_NODE_MAX, heartbeat.getDependenciesCount()); i++) {
      parse(heartbeat.getDependencies(i)).ifPresent(problems::add);
    }
    Instant clock = Instant.ofEpochMilli(heartbeat.getClockMillis());
    if (heartbeat.hasClockMillis() && Kind.isSkewed(clock, now)) {
      problems.add(
          new DependencyProblem(
              Kind.CLOCK, "", Condition.FAILING, Duration.between(clock, now).abs(), "", ""));
    }
    byNode.compute(node, (_, _) -> problems.isEmpty() ? null : problems);
  }

  public void forget(NodeId node) {
    byNode.remove(node);
  }

  private static Optional<DependencyProblem> parse(DependencyReport report) {
    try {
      return Optional.of(
          new DependencyProblem(
              Kind.valueOf(report.getKind()),
              report.getName(),
              Condition.valueOf(report.getCondition()),
              Duration.ofMillis(Math.max(0, report.getMillis())),
              report.getReason(),
              report.getPool()));
    } catch (IllegalArgumentException ofNewerRelease) {
      return Optional.empty();
    }
  }

  public SortedMap<NodeId, List<DependencyProblem>> all() {
    SortedMap<NodeId, List<DependencyProblem>> all = new TreeMap<>(byNode);
    all.keySet().removeIf(reachable.negate());
    return all;
  }

  public List<DependencyProblem> stalledDisks(NodeId node) {
    List<DependencyProblem> problems = byNode.get(node);
    return problems == null || !reachable.test(node)
        ? List.of()
        : problems.stream()
            .filter(it -> it.kind() == Kind.DISK && it.condition() == Condition.STALLED)
            .toList();
  }

  /** What a node says if its memory budget is exceeded. */
  public Optional<String> memoryShortage(NodeId node) {
    List<DependencyProblem> problems = byNode.get(node);
    return problems == null || !reachable.test(node)
        ? Optional.empty()
        : problems.stream()
            .filter(it -> it.kind() == Kind.MEMORY && it.condition() == Condition.FAILING)
            .map(DependencyProblem::reason)
            .findFirst();
  }

  /** One hung disk stalls its whole pool, because syncs and metadata go to every disk. */
  public Set<String> stalledPools(NodeId node) {
    List<DependencyProblem> disks = stalledDisks(node);
    return disks.isEmpty()
        ? Set.of()
        : disks.stream().map(DependencyProblem::pool).collect(Collectors.toSet());
  }

  public Optional<DependencyProblem> stalledDisk(Member member) {
    List<DependencyProblem> disks = stalledDisks(member.node());
    return disks.isEmpty()
        ? Optional.empty()
        : disks.stream()
            .filter(it -> it.pool().equals(member.pool()))
            .max(Comparator.comparing(DependencyProblem::duration));
  }

  public boolean isStalled(Member member) {
    return stalledDisk(member).isPresent();
  }
}
