package io.ashlar.controller.directory.health;

import io.ashlar.controller.state.Comparison;
import io.ashlar.controller.state.DataLoss;
import io.ashlar.controller.state.HealthReport;
import io.ashlar.controller.state.RecordValidation;
import io.ashlar.controller.state.VolumeFault;
import io.ashlar.controller.state.VolumeFault.Kind;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Address;
import io.ashlar.model.Durability.Departure;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.model.ReplicaState;
import io.ashlar.model.Version;
import io.ashlar.quarantine.Culprit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/**
 * Decides a volume's health from its record and from what the nodes hold, in the same way whether
 * it is attached or not. Everything that shows or acts on health starts here. Does not block.
 */
public final class HealthRules {
  private final VolumeRecord record;
  private final NodeLiveness nodes;
  private final Observations observations;

  /** The record's in-sync set, read once so that a concurrent report cannot split the verdict. */
  private final Map<Member, Presence> inSync = new LinkedHashMap<>();

  private HealthRules(VolumeRecord record, NodeLiveness nodes, Observations observations) {
    this.record = record;
    this.nodes = nodes;
    this.observations = observations;
    if (record.exists()) {
      record.membership().members().stream()
          .filter(Member::inSync)
          .forEach(member -> inSync.put(member, observations.presence(member, record)));
    }
  }

  /**
   * @param reported by the volume's coordinator and mounts; at most one of each kind
   */
  public static VolumeHealth assess(
      VolumeRecord record,
      NodeLiveness nodes,
      Observations observations,
      List<VolumeFault> reported) {
    return new HealthRules(record, nodes, observations).assess(reported);
  }

  private VolumeHealth assess(List<VolumeFault> reported) {
    List<Member> defective = members((_, presence) -> presence.isDefect());
    List<Member> remaining =
        members((member, presence) -> !presence.isDefect() && !nodes.isGone(member));
    List<Member> verified =
        members(
            (member, presence) -> presence == Presence.PRESENT && nodes.isReachable(member.node()));
    List<Member> unverified =
        members(
            (member, presence) -> presence == Presence.UNKNOWN && nodes.isReachable(member.node()));
    List<Corruption> corruption = remaining.stream().map(this::corruption).toList();

    DataLoss observed = observedLoss(remaining, corruption, reported);
    DataLoss recorded = DataLoss.of(record);
    DataLoss loss = (verified.isEmpty() ? recorded : recorded.withReplicaFound()).plus(observed);
    List<Departure> diverged = record.membership().durable().withOnlyDiverged().departures();
    Optional<NodeId> promotable =
        verified.isEmpty() && unverified.isEmpty() ? promotable() : Optional.empty();
    if (promotable.isEmpty()) {
      promotable = holderOf(diverged).filter(nodes::isReachable);
    }
    // Replicas agree on the corrupt blocks once all that can be repaired has been.
    boolean corruptionDiffers = corruption.stream().distinct().count() > 1;

    List<VolumeFault> faults = new ArrayList<>();
    reported.stream().filter(fault -> fault.kind() != Kind.DATA_LOST).forEach(faults::add);
    describe(loss, promotable)
        .or(() -> describeDivergence(diverged))
        .ifPresent(detail -> faults.add(new VolumeFault(Kind.DATA_LOST, detail)));
    if (!defective.isEmpty() && loss.replicas().isEmpty()) {
      faults.add(new VolumeFault(Kind.REPLICA_MISSING, describe(defective)));
    }
    List<Member> quarantined =
        record.membership().members().stream()
            .filter(member -> observations.presence(member) == Presence.QUARANTINED)
            .toList();
    describeQuarantine(quarantined)
        .ifPresent(detail -> faults.add(new VolumeFault(Kind.QUARANTINED, detail)));
    if (Comparison.differs(record)) {
      faults.add(
          new VolumeFault(
              Kind.REPLICAS_DIFFER, "the replicas hold different data: see 'ashlar status'"));
    }
    if (corruptionDiffers) {
      faults.add(new VolumeFault(Kind.CORRUPT_BLOCKS, describeCorruption(remaining)));
    }
    if (!unverified.isEmpty()) {
      faults.add(new VolumeFault(Kind.UNVERIFIED, describe(unverified)));
    }
    // A coordinator would evict an absent replica, which may have the only intact copy of a block.
    boolean repairable =
        !verified.isEmpty()
            && (!defective.isEmpty() || (corruptionDiffers && verified.equals(remaining)));
    List<Member> unusable = new ArrayList<>(defective);
    unusable.addAll(quarantined);
    record.membership().members().stream().filter(this::cannotReceive).forEach(unusable::add);
    return new VolumeHealth(
        HealthReport.of(withoutReplicas(unusable), nodes::isReachable, faults),
        observed,
        loss,
        promotable,
        repairable,
        !unverified.isEmpty()
            && unverified.stream().map(Member::node).allMatch(observations::isAwaited),
        observations.isResyncStalled(record.id()),
        !diverged.isEmpty());
  }

  /** Why no coordinator may open the volume, if so. */
  public static Optional<String> quarantine(
      VolumeRecord record, NodeLiveness nodes, Observations observations) {
    Optional<String> violation = RecordValidation.violation(record);
    if (violation.isPresent()) {
      return Optional.of("its record " + violation.get());
    }
    return observations.quarantines().nodesWithout(Culprit.coordinator(record.id())).stream()
        .filter(nodes::isReachable)
        .findFirst()
        .map(node -> "its coordinator ended the daemon of node " + node + " twice");
  }

  private Optional<String> describeQuarantine(List<Member> replicas) {
    Optional<String> whole = quarantine(record, nodes, observations);
    if (whole.isPresent() || replicas.isEmpty()) {
      return whole;
    }
    return Optional.of(
        replicas.stream()
            .map(member -> Presence.QUARANTINED.describe(member.node()))
            .collect(Collectors.joining("; ")));
  }

  private List<Member> members(BiPredicate<Member, Presence> which) {
    return inSync.keySet().stream()
        .filter(member -> which.test(member, inSync.get(member)))
        .toList();
  }

  private Corruption corruption(Member member) {
    return observations.corruption(member, record.id());
  }

  /** The record as a coordinator would correct it. */
  private VolumeRecord withoutReplicas(List<Member> defective) {
    VolumeRecord corrected = record;
    for (Member member : defective) {
      corrected =
          corrected.withMembership(
              corrected
                  .membership()
                  .withMember(member.replica(), it -> it.withState(ReplicaState.FAILED)));
    }
    return corrected;
  }

  private DataLoss observedLoss(
      List<Member> remaining, List<Corruption> corruption, List<VolumeFault> reported) {
    boolean isLost = remaining.isEmpty() && members(this::mayReturn).isEmpty();
    String replicas = isLost ? describe(List.copyOf(inSync.keySet())) : "";
    String readError =
        reported.stream()
            .filter(it -> it.kind() == Kind.DATA_LOST && (isLost || !remaining.isEmpty()))
            .map(VolumeFault::detail)
            .findFirst()
            .orElse("");
    Corruption first = corruption.isEmpty() ? Corruption.NONE : corruption.getFirst();
    List<Long> blocks =
        first.addresses().stream()
            .filter(address -> corruption.stream().allMatch(it -> it.addresses().contains(address)))
            .map(Address::block)
            .distinct()
            .sorted()
            .toList();
    boolean truncated =
        first.count() > first.addresses().size() && corruption.stream().allMatch(first::equals);
    return new DataLoss(
        replicas, readError, blocks, truncated ? first.count() : blocks.size(), false);
  }

  /** A disk that has returned errors often works again at its node's next start. */
  private boolean mayReturn(Member member, Presence presence) {
    return presence != Presence.STALE && nodes.awaitsDisk(member);
  }

  /** Its node lacks it, so nothing can be copied to it as it is. */
  private boolean cannotReceive(Member member) {
    return member.state() == ReplicaState.OUTDATED && observations.presence(member).isDefect();
  }

  private Optional<NodeId> promotable() {
    return record.membership().members().stream()
        .filter(this::isPromotable)
        .max(Comparator.comparingLong(this::newestVersion))
        .map(Member::node);
  }

  private boolean isPromotable(Member member) {
    if (!nodes.isReachable(member.node())) {
      return false;
    }
    if (inSync.get(member) == Presence.STALE) {
      return observations.replica(member, record.id()).filter(it -> !it.incomplete()).isPresent();
    }
    return member.state() == ReplicaState.OUTDATED
        && observations.presence(member) == Presence.PRESENT;
  }

  /** What the node reports counts first, since its replica may have gone back in time. */
  private long newestVersion(Member member) {
    Optional<ObservedReplica> replica = observations.replica(member, record.id());
    if (replica.isPresent() && replica.get().versions().isPresent()) {
      return replica.get().reached();
    }
    return member.inSync() ? Version.NONE : member.lastInSync();
  }

  /** The node of the first of these replicas that is known, also if it was replaced. */
  private Optional<NodeId> holderOf(List<Departure> diverged) {
    for (Departure each : diverged) {
      for (Member member : record.membership().members()) {
        if (member.incarnation() == each.incarnation()) {
          return Optional.of(member.node());
        }
      }
      Optional<NodeId> holder = observations.holderOf(record.id(), each.incarnation());
      if (holder.isPresent()) {
        return holder;
      }
    }
    return Optional.empty();
  }

  private Optional<String> describeDivergence(List<Departure> diverged) {
    if (diverged.isEmpty()) {
      return Optional.empty();
    }
    String replica =
        holderOf(diverged).map(it -> "the replica on " + it).orElse("a former replica");
    return Optional.of(
        replica + " has writes that the in-sync replicas never had, and is kept until you choose");
  }

  private static Optional<String> describe(DataLoss loss, Optional<NodeId> promotable) {
    if (!loss.replicas().isEmpty()) {
      return Optional.of(
          "no in-sync replica is left: "
              + loss.replicas()
              + promotable
                  .map(node -> "; 'ashlar volume salvage' can use the outdated replica on " + node)
                  .orElse(""));
    }
    return loss.hasLostBlocks() && !loss.acknowledged()
        ? Optional.of(loss.describeBlocks())
        : Optional.empty();
  }

  private String describe(List<Member> members) {
    return members.stream()
        .map(member ->
            nodes.isDeleted(member.node())
                ? "node " + member.node() + " was deleted"
                : inSync.get(member).describe(member.node()))
        .collect(Collectors.joining("; "));
  }

  private String describeCorruption(List<Member> members) {
    return members.stream()
        .filter(member -> corruption(member).count() > 0)
        .map(member -> corruption(member).count() + " on " + member.node())
        .collect(
            Collectors.joining(", ", "corrupt blocks await repair from another replica: ", ""));
  }
}
