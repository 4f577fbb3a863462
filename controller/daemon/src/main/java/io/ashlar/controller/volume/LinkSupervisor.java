package io.ashlar.controller.volume;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.directory.AgentException;
import io.ashlar.controller.directory.NodeStatus;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.placement.PlacementRules;
import io.ashlar.controller.placement.space.PoolId;
import io.ashlar.controller.platform.Step;
import io.ashlar.controller.replica.ReplicaAddition;
import io.ashlar.controller.state.SourceLink;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Member;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which replicas of a linked clone stop sharing: those that the user flattens, and those
 * whose source is no longer maintained beside them. It releases the source once no replica reads
 * it. Runs on the volume's reconcile thread.
 */
public final class LinkSupervisor {
  private static final Logger log = LoggerFactory.getLogger(LinkSupervisor.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

  private final Cluster cluster;
  private final ReplicaAddition addition;

  public LinkSupervisor(Cluster cluster, ReplicaAddition addition) {
    this.cluster = cluster;
    this.addition = addition;
  }

  /** False for a linked clone at rest. Makes no requests. */
  public boolean wanted(VolumeRecord clone) {
    Optional<VolumeRecord> source =
        cluster.cachedVolume(clone.source().orElseThrow().volume().value());
    return isIndependent(clone)
        || clone.membership().members().stream()
            .anyMatch(it ->
                SourceLink.copiesSource(clone, it)
                    || hasBecomeFull(clone, it)
                    || (mayFlatten(clone, it)
                        && (mustFlatten(clone, source, it) || mustMove(clone, source, it))));
  }

  public Step step(Versioned<VolumeRecord> volume) {
    VolumeRecord clone = volume.value();
    if (!wanted(clone)) {
      return Step.DONE;
    }
    List<Member> full =
        clone.membership().members().stream().filter(it -> hasBecomeFull(clone, it)).toList();
    if (!full.isEmpty() || isIndependent(clone)) {
      cluster
          .volumes()
          .swap(volume, full.isEmpty() ? clone.takenOver() : SourceLink.withFull(clone, full));
      return Step.AGAIN;
    }
    // Flattening cannot be undone, so the cache does not decide it.
    Optional<VolumeRecord> source =
        cluster
            .volume(clone.source().orElseThrow().volume())
            .map(Versioned::value)
            .filter(cluster::isVerified);
    Step next = Step.DONE;
    for (Member member : clone.membership().members()) {
      Step step = step(volume, source, member);
      if (step instanceof Step.Again) {
        return step;
      }
      next = Step.sooner(next, step);
    }
    return next;
  }

  private Step step(Versioned<VolumeRecord> volume, Optional<VolumeRecord> source, Member member) {
    VolumeRecord clone = volume.value();
    if (SourceLink.copiesSource(clone, member)) {
      return hydrate(clone, member);
    }
    if (!mayFlatten(clone, member)) {
      return Step.DONE;
    }
    if (mustFlatten(clone, source, member)) {
      return flatten(volume, member);
    }
    if (!mustMove(clone, source, member) || !clone.operations().none()) {
      return Step.DONE;
    }
    // What the source left may be incomplete, and would then keep this replica from resyncing.
    if (cluster.health().isDefective(member)) {
      return flatten(volume, member);
    }
    return isSettled(clone)
        ? addition.followSource(volume, member).orElseGet(() -> flatten(volume, member))
        : Step.DONE;
  }

  private boolean isSettled(VolumeRecord clone) {
    return clone.copiesMissing() >= 0
        && clone.replicas().stream()
            .allMatch(it ->
                it.inSync()
                    && !it.leaving()
                    && cluster.nodes().find(it.node()).filter(NodeStatus::inService).isPresent());
  }

  /** An outdated replica counts too, since it would keep its link through a resync. */
  private static boolean isIndependent(VolumeRecord clone) {
    return clone.replicas().stream().noneMatch(it -> SourceLink.readsSource(clone, it));
  }

  /** A node also ends a link by itself, when it loses the source. */
  private boolean hasBecomeFull(VolumeRecord clone, Member member) {
    return SourceLink.readsSource(clone, member)
        && cluster
            .nodes()
            .observations()
            .replica(member, clone.id())
            .filter(it -> it.incarnation() == member.incarnation() && !it.needsSource())
            .isPresent();
  }

  private boolean mayFlatten(VolumeRecord clone, Member member) {
    return SourceLink.shares(clone, member)
        && !member.leaving()
        && cluster.nodes().isReachable(member.node());
  }

  /** A source without a record may yet be recovered, and its replicas are kept until then. */
  private boolean mustFlatten(VolumeRecord clone, Optional<VolumeRecord> source, Member member) {
    return !SourceLink.isKept(clone)
        || clone.changesClass()
        // Only the rebalancer can move that full copy, and it moves no linked clone.
        || clone.replicas().stream()
            .anyMatch(it -> !SourceLink.shares(clone, it) && breaksRules(cluster, clone, it))
        || source.filter(it -> !SourceLink.hasSnapshot(clone, it)).isPresent()
        || (!member.inSync()
            && cluster.health().isDefective(member)
            && hasIntactReplica(clone)
            && source.filter(this::hasIntactReplica).isEmpty());
  }

  private boolean hasIntactReplica(VolumeRecord volume) {
    return volume.replicas().stream().anyMatch(cluster.health()::isIntact);
  }

  /** A misplaced source moves first. */
  private boolean mustMove(VolumeRecord clone, Optional<VolumeRecord> source, Member member) {
    return isStranded(source, member)
        || (breaksRules(cluster, clone, member)
            && source.filter(it -> !isMisplaced(cluster, it)).isPresent());
  }

  private static boolean isStranded(Optional<VolumeRecord> source, Member member) {
    return source
        .filter(it -> it.replicas().stream().map(PoolId::of).noneMatch(PoolId.of(member)::equals))
        .isPresent();
  }

  private Step flatten(Versioned<VolumeRecord> volume, Member member) {
    VolumeRecord clone = volume.value();
    if (!cluster
        .space()
        .admitFlattening(
            clone,
            member,
            () -> cluster.volumes().swap(volume, SourceLink.withCopying(clone, member)))) {
      return Step.after(POLL_INTERVAL, "flattening waits for free space on node %s", member.node());
    }
    log.info("flattening a linked replica volume={} node={}", clone.id(), member.node());
    return Step.AGAIN;
  }

  private Step hydrate(VolumeRecord clone, Member member) {
    try {
      if (cluster.nodes().isReachable(member.node())) {
        var _ = cluster.agents().hydrate(member.node(), clone.id(), true);
      }
      return Step.after(POLL_INTERVAL, "node %s is flattening the clone", member.node());
    } catch (AgentException failed) {
      return Step.after(POLL_INTERVAL, "%s", failed.getMessage());
    }
  }

  /** Whether the volume's disk class or placement rules require a move, which outranks sharing. */
  public static boolean isMisplaced(Cluster cluster, VolumeRecord volume) {
    return volume.changesClass()
        || volume.replicas().stream().anyMatch(it -> breaksRules(cluster, volume, it));
  }

  private static boolean breaksRules(Cluster cluster, VolumeRecord volume, Member member) {
    return !member.leaving()
        && cluster
            .nodes()
            .find(member.node())
            .flatMap(PlacementRules.of(volume.spec())::violation)
            .isPresent();
  }
}
