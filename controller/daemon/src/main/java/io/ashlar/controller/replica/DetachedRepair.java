package io.ashlar.controller.replica;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.directory.AgentException;
import io.ashlar.controller.directory.health.Connectivity;
import io.ashlar.controller.directory.health.ObservedReplica;
import io.ashlar.controller.platform.Step;
import io.ashlar.controller.state.Comparison;
import io.ashlar.controller.state.Exclusion;
import io.ashlar.controller.state.SnapshotChanges;
import io.ashlar.controller.state.VolumeFault;
import io.ashlar.controller.state.VolumeKeys;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.StandbyCoordinator;
import io.ashlar.env.Clock;
import io.ashlar.model.CoordinatorRef;
import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.model.NodeId;
import io.ashlar.model.ReplicaState;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a coordinator without a front-end while a detached volume needs a resync, a repair of
 * corrupt blocks, an eviction, a comparison or a snapshot change. It waits after a detach, because
 * the next attachment would have to wait for this coordinator's leases; a pending snapshot and
 * corruption, which a backup may be waiting on, skip the wait. An attached volume gets one too if
 * its work stays undone, since no pod may have staged it. Runs on the volume's reconcile thread.
 */
public final class DetachedRepair {
  private static final Logger log = LoggerFactory.getLogger(DetachedRepair.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);

  /** Staging would have to replace a coordinator, so a pod that is starting gets this long. */
  private static final Duration STAGING_GRACE = Duration.ofMinutes(1);

  private final Cluster cluster;
  private final Clock clock;
  private final Duration delay;
  private final ClosePacer pacer;

  private final Map<String, Long> detachedSinceNanos = new ConcurrentHashMap<>();

  /** Since when an attached volume has needed work, or since its node was last asked. */
  private final Map<String, Long> neededSinceNanos = new ConcurrentHashMap<>();

  /** The coordinator that each volume's node was last asked to close. */
  private final Map<String, Closing> closing = new ConcurrentHashMap<>();

  private record Closing(CoordinatorRef coordinator, long sinceNanos, boolean opening) {
    /** Closing and opening take turns, in case it is there after all. A late step skips no turn. */
    Closing at(long nowNanos) {
      return nowNanos - sinceNanos < CLOSE_TIMEOUT.toNanos()
          ? this
          : new Closing(coordinator, nowNanos, !opening);
    }
  }

  public DetachedRepair(Cluster cluster, Clock clock, Duration delay) {
    this.cluster = cluster;
    this.clock = clock;
    this.delay = delay;
    this.pacer = new ClosePacer(clock);
  }

  /** Whether the volume needs work, now or after the delay. */
  public boolean wanted(VolumeRecord record) {
    String key = key(record.id());
    if (!record.exists() || record.operations().fencing().isPresent()) {
      reset(key);
      return false;
    }
    if (record.membership().attachment().isPresent()) {
      return isWantedWhileAttached(key, record);
    }
    neededSinceNanos.remove(key);
    detachedSinceNanos.putIfAbsent(key, clock.nanos());
    return needsCoordinator(record)
        || (record.membership().coordinator().isPresent() && !isRetained(record));
  }

  /** The record cannot tell: it still names a coordinator that has ended with its node. */
  private boolean isWantedWhileAttached(String key, VolumeRecord record) {
    NodeId node = record.membership().attachment().orElseThrow().node();
    // An operation that has attached the volume opens the coordinator itself.
    if (!needsCoordinator(record)
        || !cluster.nodes().isReachable(node)
        || !Exclusion.stagesOf(record).isEmpty()
        || cluster.health().quarantine(record).isPresent()) {
      reset(key);
      return false;
    }
    detachedSinceNanos.remove(key);
    closing.remove(key);
    neededSinceNanos.putIfAbsent(key, clock.nanos());
    return true;
  }

  /** A standby's coordinator waits for the next increment, which runs beside an in-sync replica. */
  private boolean isRetained(VolumeRecord record) {
    NodeId node = StandbyCoordinator.nodeOf(record).orElseThrow();
    return StandbyCoordinator.isRetained(record)
        && cluster.nodes().isReachable(node)
        && record.membership().members().stream()
            .anyMatch(it -> it.inSync() && it.node().equals(node));
  }

  /** The volume is being deleted. */
  public void forget(VolumeId volume) {
    forgetKey(key(volume));
  }

  /** The record with this key is gone. */
  public void forgetKey(String key) {
    reset(key);
    pacer.forget(key);
  }

  private void reset(String key) {
    detachedSinceNanos.remove(key);
    neededSinceNanos.remove(key);
    closing.remove(key);
  }

  private static String key(VolumeId volume) {
    return VolumeKeys.ofId(volume.value()).orElse(volume.value());
  }

  private boolean needsCoordinator(VolumeRecord record) {
    return SnapshotChanges.needCoordinator(record)
        || cluster.health().assess(record).repairable()
        || hasUnfinishedJoin(record)
        || canBeCompared(record)
        || record.membership().members().stream()
            .anyMatch(member -> member.leaving() && member.inSync() && record.canSpareLeaving())
        || record.membership().members().stream()
            .anyMatch(member ->
                !member.inSync()
                    && member.state() != ReplicaState.FAILED
                    && !cluster.health().isQuarantined(member)
                    && !record.membership().durable().isDiverged(member.incarnation())
                    && cluster.nodes().isReachable(member.node()));
  }

  private boolean canBeCompared(VolumeRecord record) {
    Optional<Comparison.Run> run = Comparison.of(record).run();
    return run.isPresent()
        && record.membership().inSync().containsAll(run.get().progress().replicas())
        && cluster.health().areAllIntact(record);
  }

  /**
   * A replica that has joined is incomplete until a coordinator has told it so. Linked clones
   * cannot read it, and a drain cannot rely on it.
   */
  private boolean hasUnfinishedJoin(VolumeRecord record) {
    return record.membership().members().stream()
        .filter(cluster.health()::isIntact)
        .flatMap(member -> cluster.nodes().observations().replica(member, record.id()).stream())
        .anyMatch(ObservedReplica::incomplete);
  }

  public Step step(VolumeRecord record) {
    if (record.membership().attachment().isPresent()) {
      return openOnAttachedNode(record);
    }
    long sinceNanos = detachedSinceNanos.getOrDefault(key(record.id()), clock.nanos());
    Duration left = delay.minusNanos(clock.nanos() - sinceNanos);
    boolean urgent =
        SnapshotChanges.next(record).isPresent()
            || Comparison.of(record).run().filter(Comparison.Run::requested).isPresent()
            || Comparison.of(record).isRepairing()
            || cluster.health().of(record).has(VolumeFault.Kind.CORRUPT_BLOCKS);
    if (left.isPositive() && !urgent) {
      return Step.after(left, "detached a moment ago");
    }
    boolean needed = needsCoordinator(record);
    Optional<CoordinatorRef> open = record.membership().coordinator();
    if (!needed && open.isPresent()) {
      Duration stays = pacer.admit(key(record.id()), open.get());
      if (stays.isPositive()) {
        return Step.after(stays, "its coordinator is needed often, and stays open");
      }
    }
    try {
      if (!needed && !hasVanishedCoordinator(record)) {
        close(record);
        return Step.after(POLL_INTERVAL, "closing the coordinator that is not needed any more");
      }
      return open(record);
    } catch (AgentException failed) {
      return Step.after(POLL_INTERVAL, "%s", failed.getMessage());
    }
  }

  private Step openOnAttachedNode(VolumeRecord record) {
    long sinceNanos = neededSinceNanos.getOrDefault(key(record.id()), clock.nanos());
    Duration left = STAGING_GRACE.minusNanos(clock.nanos() - sinceNanos);
    if (left.isPositive()) {
      return new Step.After(left, ""); // usually a pod's coordinator is doing the work
    }
    neededSinceNanos.put(key(record.id()), clock.nanos());
    NodeId node = record.membership().attachment().orElseThrow().node();
    try {
      cluster.agents().openCoordinator(node, record.id());
      return new Step.After(STAGING_GRACE, "");
    } catch (AgentException failed) {
      return Step.after(STAGING_GRACE, "%s", failed.getMessage());
    }
  }

  /**
   * A coordinator that ended with its daemon stays in the record, and cannot be closed. A new one
   * replaces it, unless that would evict a replica.
   */
  private boolean hasVanishedCoordinator(VolumeRecord record) {
    Optional<CoordinatorRef> recorded = record.membership().coordinator();
    if (recorded.isEmpty()) {
      return false;
    }
    Closing asked =
        closing.compute(
            key(record.id()),
            (_, old) ->
                old != null && old.coordinator.equals(recorded.get())
                    ? old.at(clock.nanos())
                    : new Closing(recorded.get(), clock.nanos(), false));
    return asked.opening
        && record.membership().members().stream()
            .filter(Member::inSync)
            .allMatch(cluster.health()::isIntact);
  }

  private Step open(VolumeRecord record) throws AgentException {
    Optional<String> quarantine = cluster.health().quarantine(record);
    if (quarantine.isPresent()) {
      return Step.after(POLL_INTERVAL, "the volume is quarantined: %s", quarantine.get());
    }
    Optional<NodeId> where = coordinatorNode(record.membership());
    if (where.isEmpty()) {
      return Step.after(POLL_INTERVAL, "no in-sync member can be reached");
    }
    cluster.agents().openCoordinator(where.get(), record.id());
    return Step.after(POLL_INTERVAL, "a coordinator is open on %s", where.get());
  }

  /**
   * The recorded coordinator's node, one that is about to open the volume, or one with a replica.
   */
  private Optional<NodeId> coordinatorNode(Membership membership) {
    Optional<NodeId> recorded =
        Stream.concat(
                membership.coordinator().map(CoordinatorRef::node).stream(),
                membership.attachedNodes().stream())
            .filter(cluster.nodes()::isReachable)
            .filter(node -> membership.inUse() || !lacksLink(node, membership))
            .findFirst();
    List<Member> sources =
        membership.members().stream()
            .filter(member -> member.inSync() && cluster.health().mayServe(member))
            .filter(member -> cluster.nodes().isReachable(member.node()))
            .toList();
    // If the link between two sources has failed, a third replica's node may reach both.
    return recorded.isPresent() || sources.isEmpty()
        ? recorded
        : Stream.concat(sources.stream(), membership.members().stream())
            .map(Member::node)
            .filter(cluster.nodes()::isReachable)
            .filter(node -> !lacksLink(node, membership))
            .findFirst();
  }

  /** Whether a coordinator there would wait for, or evict, a replica that is not at fault. */
  private boolean lacksLink(NodeId coordinator, Membership membership) {
    Connectivity network = cluster.nodes().connectivity();
    return membership.members().stream()
        .filter(Member::inSync)
        .map(Member::node)
        .anyMatch(
            node -> network.links().stallsWrites(coordinator, node) && !network.isCutOff(node));
  }

  private void close(VolumeRecord record) throws AgentException {
    Optional<NodeId> node =
        record
            .membership()
            .coordinator()
            .map(CoordinatorRef::node)
            .filter(cluster.nodes()::isReachable);
    if (node.isPresent()) {
      cluster.agents().closeCoordinator(node.get(), record.id());
    }
  }

  /**
   * Before an attachment, has a repairing coordinator elsewhere release its leases. If it cannot,
   * they expire.
   */
  public static void yieldTo(Cluster cluster, VolumeRecord record, NodeId target) {
    record
        .membership()
        .coordinator()
        .map(CoordinatorRef::node)
        .filter(node -> !node.equals(target) && cluster.nodes().isReachable(node))
        .ifPresent(node -> {
          try {
            cluster.agents().closeCoordinator(node, record.id());
          } catch (AgentException failed) {
            log.info("coordinator not closed volume={} error={}", record.id(), failed.getMessage());
          }
        });
  }
}
