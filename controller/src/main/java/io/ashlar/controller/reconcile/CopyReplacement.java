package io.ashlar.controller.reconcile;

import io.ashlar.controller.nodes.AgentException;
import io.ashlar.controller.placement.PlacementRequest;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.env.Clock;
import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.model.MembershipRules;
import io.ashlar.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has another copy made for one that is lost: its node has been silent for a grace time, because a
 * node that returns is cheaper than a new copy. There is no grace when the volume's failure mode
 * holds writes. The lost copy is marked as leaving, so that it goes once the others are as many as
 * wanted. If its node is back before, it takes its place again, since it lacks less than the new
 * one; if it is not in sync then within another grace time, it is lost as well. So is one whose
 * node is heard of and has no disk that works: nothing changes there until its daemon begins anew.
 */
final class CopyReplacement {
  private static final Logger log = LoggerFactory.getLogger(CopyReplacement.class);

  private final Cluster cluster;
  private final Clock clock;
  private final Duration grace;

  /** Replicas that were taken back, until they are in sync. */
  private final Map<Long, Long> backSinceNanos = new ConcurrentHashMap<>();

  CopyReplacement(Cluster cluster, Clock clock, Duration grace) {
    this.cluster = cluster;
    this.clock = clock;
    this.grace = grace;
  }

  /** A member that needs another one in its place now, if there is one. */
  Optional<Member> wanted(VolumeRecord record) {
    if (!record.exists() || record.copiesMissing() > 0) {
      return Optional.empty();
    }
    return record.membership().members().stream()
        .filter(member -> !member.leaving() && isLost(record, member))
        .filter(member -> hasSource(record, member))
        .findFirst();
  }

  /**
   * Whoever uses the volume hears its copies itself, and takes those out of the in-sync set that
   * are silent. Of a volume that nobody uses, the record goes on naming them.
   */
  private boolean isLost(VolumeRecord record, Member member) {
    Duration silent = cluster.nodes().unreachableFor(member.node());
    boolean broken =
        cluster.nodes().hasOnlyFailedPools(member.node())
            || cluster.nodes().isDeleted(member.node());
    if (member.inSync()) {
      backSinceNanos.remove(member.replica());
      return record.membership().attachment().isEmpty() && (broken || silent.compareTo(grace) > 0);
    }
    return broken
        || hadItsTime(member)
        || silent.compareTo(holdsWrites(record) ? Duration.ZERO : grace) > 0;
  }

  /** Its node answers, and something else is wrong: its disk takes no writes, say. */
  private boolean hadItsTime(Member member) {
    Long since = backSinceNanos.get(member.replica());
    return since != null && clock.nanos() - since > grace.toNanos();
  }

  /** Whether one that is leaving can stay after all. */
  boolean mayStay(Member member) {
    return cluster.nodes().isReachable(member.node())
        && !cluster.nodes().isDraining(member.node())
        && !DrainPolicy.isEvacuating(cluster.nodes(), member.node())
        && !cluster.nodes().hasOnlyFailedPools(member.node())
        && (member.inSync() || !hadItsTime(member));
  }

  /** Whether there is another member that a new copy can be made from. */
  private boolean hasSource(VolumeRecord record, Member lost) {
    return record.membership().members().stream()
        .anyMatch(
            member ->
                member.inSync()
                    && member.replica() != lost.replica()
                    && cluster.nodes().isHeard(member.node()));
  }

  private static boolean holdsWrites(VolumeRecord record) {
    return record.membership().inSync().size() < record.spec().copiesToWrite();
  }

  /**
   * A member that is not in sync and whose node, when asked, does not have it: the disk was lost or
   * replaced. There is nothing to wait for and nothing to keep, as long as another copy is there:
   * else the disk may be found again, and this copy be all that an operator has left. A member is
   * named in the record only when its replica exists, so what is not there now was there once. Asks
   * nodes.
   */
  Optional<Member> gone(VolumeRecord record) {
    return record.membership().members().stream()
        .filter(member -> !member.inSync() && cluster.nodes().isReachable(member.node()))
        .filter(member -> hasSource(record, member))
        .filter(member -> isThere(record, member).equals(Optional.of(false)))
        .findFirst();
  }

  /** What its node says; nothing if that does not answer. */
  private Optional<Boolean> isThere(VolumeRecord record, Member member) {
    try {
      return Optional.of(
          cluster.agents().listReplicas(member.node()).stream()
              .anyMatch(
                  replica ->
                      replica.volume().equals(record.id())
                          && replica.incarnation() == member.incarnation()));
    } catch (AgentException unknown) {
      return Optional.empty();
    }
  }

  /** Takes it out of the record, so that a copy is added where there is room, perhaps there. */
  Step forget(Versioned<VolumeRecord> volume, Member gone) {
    VolumeRecord record = volume.value();
    if (cluster.volumes().swap(volume, record.without(gone.replica())).isPresent()) {
      log.warn(
          "copy is gone from its node's disk, another one is made volume={} node={}",
          record.id(),
          gone.node());
    }
    return Step.AGAIN;
  }

  Step step(Versioned<VolumeRecord> volume, Member lost) {
    VolumeRecord record = volume.value();
    Set<NodeId> holders = record.replicas().stream().map(Member::node).collect(Collectors.toSet());
    boolean possible =
        !cluster
            .plan(PlacementRequest.more(1, record.spec(), holders, Set.of()))
            .chosen()
            .isEmpty();
    if (!possible) {
      return Step.DONE;
    }
    if (hasBeenInSync(lost)) {
      Membership without = MembershipRules.leaving(record.membership(), lost.replica(), true);
      if (cluster.volumes().swap(volume, record.withMembership(without)).isPresent()) {
        log.warn("copy is lost, another one is made volume={} node={}", record.id(), lost.node());
      }
      return Step.AGAIN;
    }
    cluster.bury(record.id(), lost);
    if (cluster.volumes().swap(volume, record.without(lost.replica())).isPresent()) {
      log.warn("unfinished copy given up volume={} node={}", record.id(), lost.node());
    }
    return Step.AGAIN;
  }

  /** Others hold a part at most. */
  private static boolean hasBeenInSync(Member member) {
    return switch (member.state()) {
      case IN_SYNC, OUTDATED -> true;
      case SYNCING -> member.lastInSync() > 0;
      case EMPTY, FAILED -> false;
    };
  }

  /**
   * A lost copy is back before the one in its place was ever in sync: that one goes instead. Asks
   * nodes.
   */
  Optional<Step> takeBack(Versioned<VolumeRecord> volume) {
    VolumeRecord record = volume.value();
    List<Member> members = record.membership().members();
    Optional<Member> unfinished =
        members.stream().filter(each -> !each.leaving() && !hasBeenInSync(each)).findFirst();
    if (!record.exists()
        || record.copiesMissing() != 0
        || unfinished.isEmpty()
        || record.operations().moving().isPresent()) {
      return Optional.empty();
    }
    return members.stream()
        .filter(each -> each.leaving() && hasBeenInSync(each) && mayStay(each))
        .filter(each -> isThere(record, each).equals(Optional.of(true)))
        .findFirst()
        .map(back -> takeBack(volume, back, unfinished.get()));
  }

  private Step takeBack(Versioned<VolumeRecord> volume, Member back, Member unfinished) {
    VolumeRecord record = volume.value();
    Membership with = MembershipRules.leaving(record.membership(), back.replica(), false);
    cluster.bury(record.id(), unfinished);
    VolumeRecord next = record.withMembership(with).without(unfinished.replica());
    if (cluster.volumes().swap(volume, next).isPresent()) {
      backSinceNanos.putIfAbsent(back.replica(), clock.nanos());
      log.info(
          "lost copy is back, the new one goes volume={} node={} newNode={}",
          record.id(),
          back.node(),
          unfinished.node());
    }
    return Step.AGAIN;
  }
}
