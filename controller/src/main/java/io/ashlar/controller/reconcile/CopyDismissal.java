package io.ashlar.controller.reconcile;

import io.ashlar.controller.placement.PlacementRules;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.model.Member;
import io.ashlar.model.MembershipRules;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has copies go that are not wanted any more: those on a node that is drained, and those that are
 * too many. Such a member is marked as leaving, does not count any more, so that another copy is
 * made where one is missing, and stays in sync until the others are as many as wanted. Then its
 * coordinator takes it out of the in-sync set, and we give it up.
 */
final class CopyDismissal {
  private static final Logger log = LoggerFactory.getLogger(CopyDismissal.class);

  private final Cluster cluster;
  private final Predicate<Member> mayStay;

  /**
   * @param mayStay whether a member that is leaving is of use again
   */
  CopyDismissal(Cluster cluster, Predicate<Member> mayStay) {
    this.cluster = cluster;
    this.mayStay = mayStay;
  }

  /** Whether {@link #step} may find something; no more than a look at the record. */
  boolean wanted(VolumeRecord record) {
    return record.exists()
        && (record.copiesMissing() < 0
            || DrainPolicy.nextToMove(cluster.nodes(), record).isPresent()
            || record.membership().members().stream()
                .anyMatch(member -> member.leaving() || isDrained(member)));
  }

  private boolean isDrained(Member member) {
    return cluster.nodes().isDraining(member.node());
  }

  /** The next change of the record that is due; none if there is none now. */
  Optional<Step> step(Versioned<VolumeRecord> volume) {
    VolumeRecord record = volume.value();
    if (!wanted(record)) {
      return Optional.empty();
    }
    Optional<Member> out = first(record, member -> member.leaving() && !member.inSync());
    if (record.canSpareLeaving() && out.isPresent() && othersAreThere(record)) {
      return Optional.of(giveUp(volume, out.get()));
    }
    Optional<Member> drained = first(record, member -> !member.leaving() && isDrained(member));
    if (drained.isPresent()) {
      return Optional.of(mark(volume, drained.get(), true));
    }
    Optional<Member> welcome = first(record, member -> member.leaving() && mayStay.test(member));
    if (record.copiesMissing() > 0 && welcome.isPresent()) {
      return Optional.of(mark(volume, welcome.get(), false));
    }
    if (record.copiesMissing() < 0) {
      return Optional.of(mark(volume, surplus(record), true));
    }
    return DrainPolicy.nextToMove(cluster.nodes(), record)
        .map(member -> mark(volume, member, true));
  }

  /**
   * The record may name in sync what is lost: then one that has left is all that an operator can
   * make the volume of.
   */
  private boolean othersAreThere(VolumeRecord record) {
    return record.membership().members().stream()
        .anyMatch(
            member ->
                member.inSync() && !member.leaving() && cluster.nodes().isHeard(member.node()));
  }

  private static Optional<Member> first(VolumeRecord record, Predicate<Member> which) {
    return record.membership().members().stream().filter(which).findFirst();
  }

  /**
   * The one whose loss costs least: not in sync, on a silent node, against the placement rules, not
   * where the volume is used. Of several such, one that is not alone in its zone.
   */
  private Member surplus(VolumeRecord record) {
    List<Member> staying =
        record.membership().members().stream().filter(member -> !member.leaving()).toList();
    return staying.stream()
        .min(
            Comparator.comparingInt((Member member) -> cost(record, member))
                .thenComparing(
                    member -> isAlone(PlacementRules.of(record.spec()), member, staying)))
        .orElseThrow();
  }

  private boolean isAlone(PlacementRules rules, Member member, List<Member> staying) {
    return staying.stream()
        .noneMatch(
            other -> !other.equals(member) && zone(rules, other).equals(zone(rules, member)));
  }

  private String zone(PlacementRules rules, Member member) {
    return cluster.nodes().find(member.node()).map(rules::domain).orElse("");
  }

  private int cost(VolumeRecord record, Member member) {
    boolean misplaced =
        cluster
            .nodes()
            .find(member.node())
            .flatMap(PlacementRules.of(record.spec())::violation)
            .isPresent();
    return (member.inSync() ? 8 : 0)
        + (cluster.nodes().isReachable(member.node()) && !cluster.nodes().isCordoned(member.node())
            ? 4
            : 0)
        + (misplaced ? 0 : 2)
        + (record.attachedTo(member.node()) ? 1 : 0);
  }

  private Step mark(Versioned<VolumeRecord> volume, Member member, boolean leaving) {
    VolumeRecord record = volume.value();
    VolumeRecord next =
        record.withMembership(
            MembershipRules.leaving(record.membership(), member.replica(), leaving));
    if (cluster.volumes().swap(volume, next).isPresent()) {
      log.info(
          "copy is to {} volume={} node={}", leaving ? "go" : "stay", record.id(), member.node());
    }
    return Step.AGAIN;
  }

  private Step giveUp(Versioned<VolumeRecord> volume, Member member) {
    cluster.bury(volume.value().id(), member);
    if (cluster.volumes().swap(volume, volume.value().without(member.replica())).isPresent()) {
      log.info("copy has left volume={} node={}", volume.value().id(), member.node());
    }
    return Step.AGAIN;
  }
}
