package io.ashlar.controller.replica.comparison;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.directory.AgentException;
import io.ashlar.controller.directory.health.ObservedReplica;
import io.ashlar.controller.directory.health.Presence;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.orchestrator.Events;
import io.ashlar.controller.recovery.observe.ChangedVolumes;
import io.ashlar.controller.state.Comparison;
import io.ashlar.controller.state.Counters;
import io.ashlar.controller.state.VolumeKeys;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.ComparisonProgress;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.model.ReplicaState;
import io.ashlar.model.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the comparisons that are due, and polls their coordinators. The record keeps each one's
 * progress, so it resumes under any coordinator and leader. {@code DetachedRepair} opens the
 * coordinator of a detached volume. Runs on the leader, in one thread.
 */
public final class ComparisonScheduler implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ComparisonScheduler.class);

  /** Comparisons that users request are not limited. */
  private static final int RUNS_PER_NODE = 2;

  private static final Duration CHECKPOINT_INTERVAL = Duration.ofSeconds(5);

  /** A run without progress for this long no longer keeps others from starting. */
  private static final Duration STALL_TIMEOUT = Duration.ofMinutes(5);

  /** How long a run waits for a replica before it continues with the others. */
  private static final Duration REPLICA_WAIT = Duration.ofMinutes(30);

  /** A run as this leader has seen it. */
  private record Active(List<NodeId> nodes, long cursor, long sinceNanos) {}

  private final Cluster cluster;
  private final Events events;
  private final DivergenceRepair repair;
  private final ChangedVolumes changes;
  private final Map<String, Active> active = new HashMap<>();

  public ComparisonScheduler(Cluster cluster, Events events) {
    this.cluster = cluster;
    this.events = events;
    this.repair = new DivergenceRepair(cluster);
    this.changes = new ChangedVolumes(cluster, cluster.platform());
  }

  public void step() {
    if (!cluster.nodes().isLivenessKnown()) {
      return;
    }
    List<String> due = new ArrayList<>();
    changes.forEach((key, record) -> {
      if (record.isEmpty() || !record.get().exists()) {
        active.remove(key);
      } else if (!cluster.isVerified(record.get())) {
        changes.revisit(key);
      } else if (visit(key, record.get())) {
        changes.revisit(key);
        due.add(key);
      }
    });
    Map<NodeId, Integer> runs = runsByNode();
    due.forEach(key -> beginIfNodesAreFree(key, runs));
  }

  /** Returns whether a comparison should begin. */
  private boolean visit(String key, VolumeRecord record) {
    noteRevertedReplicas(key, record);
    Optional<Comparison.Run> run = Comparison.of(record).run();
    if (run.isPresent()) {
      changes.revisit(key);
      advance(key, record, run.get().progress());
      return false;
    }
    active.remove(key);
    return mayBegin(record);
  }

  /** A resync of such a replica may start from a base that it does not have. */
  private void noteRevertedReplicas(String key, VolumeRecord record) {
    List<Long> reverted =
        record.membership().members().stream()
            .filter(member -> isOlderThanRecorded(record, member))
            .map(Member::replica)
            .toList();
    if (record.comparison().isPresent()
        && !Comparison.of(record).unverified().containsAll(reverted)) {
      update(key, record, now -> now.withComparison(Comparison.of(now).withUnverified(reverted)));
    }
  }

  private boolean isOlderThanRecorded(VolumeRecord record, Member member) {
    Presence presence = cluster.nodes().observations().presence(member);
    if (member.inSync()) {
      return presence == Presence.STALE;
    }
    // A coordinator evicts a replica that went back in time without a base.
    if (member.state() == ReplicaState.OUTDATED && member.lastInSync() == Version.NONE) {
      return true;
    }
    Optional<ObservedReplica> observed =
        cluster.nodes().observations().replica(member, record.id());
    return presence == Presence.PRESENT
        && cluster.nodes().isHeard(member.node())
        && observed.isPresent()
        && observed.get().isOlderThanItsDeparture(member);
  }

  private boolean mayBegin(VolumeRecord record) {
    return record.exists()
        && Comparison.of(record).run().isEmpty()
        && record.membership().inSyncCount() > 1
        && Comparison.isDue(record, cluster.platform().epochMillis())
        && Counters.allowsBackgroundWork(record)
        && cluster.health().areAllIntact(record)
        && (!record.membership().inUse() || coordinatorNode(record).isPresent());
  }

  private void beginIfNodesAreFree(String key, Map<NodeId, Integer> runs) {
    Optional<Versioned<VolumeRecord>> cached = cluster.volumes().cached().get(key);
    if (cached.isEmpty()) {
      return;
    }
    VolumeRecord record = cached.get().value();
    List<NodeId> nodes = nodesOf(record);
    if (nodes.stream().allMatch(node -> runs.getOrDefault(node, 0) < RUNS_PER_NODE)) {
      long id = cluster.rng().nextLong();
      update(key, record, now -> mayBegin(now) ? Comparison.begun(now, id, false) : now);
      active.put(key, new Active(nodes, 0, cluster.platform().nanos()));
      count(nodes, runs);
    }
  }

  private Map<NodeId, Integer> runsByNode() {
    Map<NodeId, Integer> runs = new HashMap<>();
    for (Active run : active.values()) {
      if (age(run).compareTo(STALL_TIMEOUT) < 0) {
        count(run.nodes, runs);
      }
    }
    return runs;
  }

  /** A run counts once on a node that has two of its replicas. */
  private static void count(List<NodeId> nodes, Map<NodeId, Integer> runs) {
    nodes.stream().distinct().forEach(node -> runs.merge(node, 1, Integer::sum));
  }

  private Duration age(Active run) {
    return Duration.ofNanos(cluster.platform().nanos() - run.sinceNanos);
  }

  private static List<NodeId> nodesOf(VolumeRecord record) {
    return record.membership().members().stream().filter(Member::inSync).map(Member::node).toList();
  }

  private Optional<NodeId> coordinatorNode(VolumeRecord record) {
    return record
        .membership()
        .coordinator()
        .map(it -> it.node())
        .filter(cluster.nodes()::isReachable);
  }

  private void advance(String key, VolumeRecord record, ComparisonProgress recorded) {
    Active run = active.get(key);
    if (run == null || run.cursor != recorded.cursor()) {
      run = new Active(nodesOf(record), recorded.cursor(), cluster.platform().nanos());
      active.put(key, run);
    }
    List<Long> remaining = remainingReplicas(record, recorded, age(run));
    if (remaining.size() < recorded.sides().size()) {
      long id = cluster.rng().nextLong();
      updateRun(
          key,
          record,
          recorded,
          now -> now.withComparison(Comparison.of(now).continuingWith(remaining, id)));
      return;
    }
    Optional<NodeId> node = coordinatorNode(record);
    if (node.isEmpty()) {
      return;
    }
    try {
      ComparisonProgress reached = cluster.agents().compare(node.get(), record.id(), recorded);
      boolean urgent = reached.isFinished() || reached.differs() != recorded.differs();
      if (!reached.equals(recorded) && (urgent || age(run).compareTo(CHECKPOINT_INTERVAL) >= 0)) {
        record(key, record, recorded, reached);
      }
    } catch (AgentException failed) {
      log.debug("comparison not polled volume={} error={}", record.id(), failed.getMessage());
    }
  }

  /**
   * A run waits for a replica that is out of sync, so that restarts do not make it start over. It
   * gives up on one that is being replaced, or that stays away while two others could be compared.
   */
  private List<Long> remainingReplicas(
      VolumeRecord record, ComparisonProgress run, Duration stalledFor) {
    List<Member> members =
        record.membership().members().stream()
            .filter(it -> run.replicas().contains(it.replica()))
            .filter(it -> it.inSync() || (!it.leaving() && it.state() != ReplicaState.FAILED))
            .toList();
    List<Long> inSync = members.stream().filter(Member::inSync).map(Member::replica).toList();
    boolean othersCouldRun = record.membership().inSyncCount() > 1;
    return othersCouldRun && stalledFor.compareTo(REPLICA_WAIT) > 0
        ? inSync
        : members.stream().map(Member::replica).toList();
  }

  private void record(
      String key, VolumeRecord before, ComparisonProgress recorded, ComparisonProgress reached) {
    if (reached.differs() && !Comparison.differs(before)) {
      requestClones(before);
    }
    VolumeRecord after = updateRun(key, before, recorded, now -> reaching(now, reached));
    if (reached.differs() && Comparison.of(after).isRepairing() && !Comparison.differs(after)) {
      log.warn("outdated in-sync replicas are repaired volume={} found={}", before.id(), reached);
      events.volume(
          before.id(),
          Events.warning(
              "VolumeReplicasRepairing",
              "A replica lacked the last writes to %d blocks, and is being resynced. No write is"
                  + " lost, but reads may have returned older data.",
              reached.differingBlocks()));
    } else if (reached.isFinished()) {
      log.info("replicas compared volume={} found={}", before.id(), reached);
    }
  }

  private VolumeRecord reaching(VolumeRecord record, ComparisonProgress reached) {
    VolumeRecord next =
        record.withComparison(
            Comparison.of(record)
                .reaching(reached, cluster.platform().epochMillis(), record.era()));
    return repair.ifCertain(next, Comparison.of(record));
  }

  /** Each replica of a clone has inherited what the source's replica beside it held. */
  private void requestClones(VolumeRecord source) {
    for (Versioned<VolumeRecord> clone : cluster.volumes().listFor("source", source.id().value())) {
      VolumeRecord record = clone.value();
      if (record.source().filter(it -> it.volume().equals(source.id())).isPresent()) {
        update(VolumeKeys.ofName(record.spec().name()), record, Comparison::requested);
      }
    }
  }

  private VolumeRecord updateRun(
      String key, VolumeRecord seen, ComparisonProgress run, UnaryOperator<VolumeRecord> change) {
    return update(
        key,
        seen,
        now -> {
          Optional<ComparisonProgress> current = Comparison.of(now).run().map(it -> it.progress());
          return current.equals(Optional.of(run)) ? change.apply(now) : now;
        });
  }

  /** The key may belong to another volume of the same name by now. */
  private VolumeRecord update(String key, VolumeRecord seen, UnaryOperator<VolumeRecord> change) {
    return cluster
        .volumes()
        .update(key, now -> now.id().equals(seen.id()) ? change.apply(now) : now)
        .map(Versioned::value)
        .orElse(seen);
  }

  @Override
  public void close() {
    changes.close();
  }
}
