package io.ashlar.controller.reconcile;

import io.ashlar.controller.nodes.AgentException;
import io.ashlar.controller.placement.Placement;
import io.ashlar.controller.placement.PlacementRequest;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.env.Clock;
import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.model.MembershipRules;
import io.ashlar.model.NodeId;
import io.ashlar.model.View;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a degraded volume its missing copy when a node can take it. The record notes the replica
 * before it is made and names it a member, EMPTY, when it exists; the coordinator then brings it in
 * sync.
 */
final class CopyAddition {
  private static final Logger log = LoggerFactory.getLogger(CopyAddition.class);
  private static final Duration RETRY = Duration.ofSeconds(1);

  /** Failures of a node that speaks, before another one is taken: its daemon may be starting. */
  static final int TRIES_MAX = 10;

  /** Nothing is added there then for so long. */
  static final Duration AVOIDED = Duration.ofMinutes(1);

  private final Cluster cluster;
  private final Clock clock;
  private final Map<Long, Integer> tries = new ConcurrentHashMap<>();
  private final Map<Failed, Long> failedAtNanos = new ConcurrentHashMap<>();

  /** A node that has refused one volume, or answers to none. */
  private record Failed(NodeId node, Optional<VolumeId> volume) {
    boolean concerns(VolumeId wanted) {
      return volume.isEmpty() || volume.get().equals(wanted);
    }
  }

  CopyAddition(Cluster cluster, Clock clock) {
    this.cluster = cluster;
    this.clock = clock;
  }

  /** A node is chosen and noted, if there is one; the sweep asks again otherwise. */
  Step begin(Versioned<VolumeRecord> volume) {
    VolumeRecord record = volume.value();
    List<Placement.Chosen> chosen = plan(cluster, record, avoided(record.id())).chosen();
    if (chosen.isEmpty()) {
      return Step.DONE;
    }
    Member member = cluster.newMember(chosen.getFirst());
    cluster.volumes().swap(volume, record.adding(member));
    return Step.AGAIN;
  }

  /** Where one more replica would go. */
  static Placement.Plan plan(Cluster cluster, VolumeRecord record, Set<NodeId> avoided) {
    Set<NodeId> without = new HashSet<>(avoided);
    without.addAll(nodes(record, true));
    return cluster.plan(PlacementRequest.more(1, record.spec(), nodes(record, false), without));
  }

  /** Those that are leaving leave their zones, too: the new copy may take the place. */
  private static Set<NodeId> nodes(VolumeRecord record, boolean leaving) {
    return record.replicas().stream()
        .filter(member -> member.leaving() == leaving)
        .map(Member::node)
        .collect(Collectors.toSet());
  }

  private Set<NodeId> avoided(VolumeId volume) {
    failedAtNanos.values().removeIf(at -> clock.nanos() - at > AVOIDED.toNanos());
    return failedAtNanos.keySet().stream()
        .filter(failed -> failed.concerns(volume))
        .map(Failed::node)
        .collect(Collectors.toSet());
  }

  Step finish(Versioned<VolumeRecord> volume) {
    VolumeRecord record = volume.value();
    Member member = record.operations().adding().orElseThrow().member();
    try {
      cluster
          .agents()
          .createReplica(
              member,
              record.id(),
              record.spec().sizeBytes(),
              viewAtBirth(record.membership()),
              Optional.empty());
    } catch (AgentException failed) {
      return failed(volume, member, failed);
    }
    tries.remove(member.replica());
    if (cluster.volumes().swap(volume, record.added()).isPresent()) {
      log.info("copy added volume={} node={}", record.id(), member.node());
    }
    return Step.AGAIN;
  }

  /**
   * One epoch below the present one. A coordinator may be serving in that, and a replica that was
   * born with its promise, given to nobody, would refuse this coordinator's SEAL for ever.
   */
  private static View viewAtBirth(Membership membership) {
    View now = MembershipRules.view(membership);
    int epoch = Math.max(0, now.epoch() - 1);
    return new View(epoch, now.inSync(), now.lineage(), now.generation());
  }

  private Step failed(Versioned<VolumeRecord> volume, Member member, AgentException failed) {
    boolean refused = failed.kind() == AgentException.Kind.REFUSED;
    boolean hopeless =
        refused
            || !cluster.nodes().isReachable(member.node())
            || tries.merge(member.replica(), 1, Integer::sum) >= TRIES_MAX;
    if (hopeless) {
      log.warn(
          "copy not added volume={} node={} error={}",
          volume.value().id(),
          member.node(),
          failed.getMessage());
      tries.remove(member.replica());
      Optional<VolumeId> of = refused ? Optional.of(volume.value().id()) : Optional.empty();
      failedAtNanos.put(new Failed(member.node(), of), clock.nanos());
      cluster.bury(volume.value().id(), member);
      cluster.volumes().swap(volume, volume.value().notAdding());
    }
    return Step.after(RETRY, "%s", failed.getMessage());
  }
}
