package io.ashlar.controller.recovery;

import io.ashlar.controller.recovery.RecoveryPlan.State;
import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.model.MembershipRecovery;
import io.ashlar.model.MembershipRecovery.Copy;
import io.ashlar.model.MembershipRecovery.Heard;
import io.ashlar.model.MembershipRecovery.Outcome;
import io.ashlar.model.NodeId;
import io.ashlar.model.ReplicaVersions;
import io.ashlar.model.Version;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Chooses the replicas that hold a lost volume's latest data. A volume is READY only if no absent
 * replica can be newer. Pure.
 *
 * @param responding the nodes whose replicas are known
 * @param lost nodes whose absent replicas the operator has given up
 * @param selected ids of the volumes that the operator has named
 */
record RecoveryRules(Set<NodeId> responding, Set<NodeId> lost, Set<String> selected) {
  Verdict judge(Evidence evidence) {
    if (evidence.newest().isEmpty()) {
      return Verdict.held(
          State.UNKNOWN, "No responding disk has a readable record of it. Its replicas are kept.");
    }
    Membership saved = evidence.newest().get().record().membership();
    Outcome outcome =
        MembershipRecovery.recover(saved, new Heard(evidence.copies(), evidence.coordinators()));
    Set<Long> missing = outcome instanceof Outcome.Missing it ? it.replicas() : Set.of();
    // Even an outdated member counts: it may have been promoted while the others were away.
    List<NodeId> absent =
        saved.members().stream()
            .filter(it -> missing.contains(it.replica()) || !responding.contains(it.node()))
            .map(Member::node)
            .toList();
    List<NodeId> awaited = absent.stream().filter(node -> !lost.contains(node)).toList();
    if (!awaited.isEmpty()) {
      return Verdict.held(
          State.WAITING,
          "A replica on %s may be newer. Bring the node and its disks back, or give it up with"
              + " --lost-node.",
          names(awaited));
    }
    if (missing.stream().anyMatch(it -> saved.member(it).isEmpty())
        && (lost.isEmpty() || !selected.contains(evidence.volume().value()))) {
      return Verdict.held(
          State.WAITING,
          "A replica on an unknown node may be newer. Bring all nodes back, or use --lost-node with"
              + " --volume %s.",
          evidence.volume());
    }
    if (!(outcome instanceof Outcome.Known known)) {
      return fromBestReplica(saved, evidence);
    }
    return absent.isEmpty()
        ? new Verdict(State.READY, "", Optional.of(known.membership()))
        : new Verdict(
            State.AT_RISK,
            "Complete, unless a replica on %s was promoted.".formatted(names(absent)),
            Optional.of(known.membership()));
  }

  private static Verdict fromBestReplica(Membership saved, Evidence evidence) {
    Optional<Copy> best =
        evidence.copies().stream()
            .filter(copy -> copy.whole() && hasBeenInSync(saved, copy))
            .max(
                Comparator.<Copy>comparingInt(copy -> lastInSyncEpoch(saved, copy))
                    .thenComparingLong(RecoveryRules::reached)
                    .thenComparing(copy -> saved.inSync().contains(copy.replica()))
                    .thenComparingLong(copy ->
                        saved.member(copy.replica()).map(Member::lastInSync).orElse(Version.NONE)));
    if (best.isEmpty()) {
      return Verdict.held(
          State.WAITING,
          "No responding replica is complete. Bring another node back, or restore a backup.");
    }
    return new Verdict(
        State.AT_RISK,
        "Uses the replica on %s, which %s. Writes that reached only the lost nodes are lost."
            .formatted(best.get().node(), describe(saved, best.get())),
        Optional.of(MembershipRecovery.chosen(saved, best.get(), evidence.copies())));
  }

  private static String describe(Membership saved, Copy copy) {
    if (!saved.inSync().contains(copy.replica())) {
      return "was OUT OF SYNC when last recorded";
    }
    return MembershipRecovery.wentBack(copy, saved)
        ? "is OLDER than its last recorded writes"
        : "was in sync when last recorded";
  }

  private static long reached(Copy copy) {
    return copy.versions().map(ReplicaVersions::reached).orElse(Version.NONE);
  }

  /** A replica whose first resync has not begun reports itself complete, but is empty. */
  private static boolean hasBeenInSync(Membership saved, Copy copy) {
    return isInOwnView(copy)
        || saved
            .member(copy.replica())
            .filter(it -> it.inSync() || it.lastInSync() != Version.NONE)
            .isPresent();
  }

  private static int lastInSyncEpoch(Membership saved, Copy copy) {
    if (saved.inSync().contains(copy.replica()) && MembershipRecovery.wentBack(copy, saved)) {
      return Version.epoch(reached(copy));
    }
    int recorded =
        saved
            .member(copy.replica())
            .map(it -> it.inSync() ? saved.epoch() : Version.epoch(it.lastInSync()))
            .orElse(0);
    return Math.max(recorded, isInOwnView(copy) ? copy.view().epoch() : 0);
  }

  private static boolean isInOwnView(Copy copy) {
    return copy.view().inSync().contains(copy.replica());
  }

  private static String names(List<NodeId> nodes) {
    return nodes.stream().map(NodeId::value).collect(Collectors.joining(" or "));
  }
}
