package io.ashlar.controller.state;

import io.ashlar.controller.state.VolumeSummary.State;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.model.ReplicaState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A volume's record combined with node liveness. The record alone is not enough: only a coordinator
 * removes a replica from the in-sync set, and a detached volume or one on a dead node has none.
 *
 * @param available in-sync replicas on reachable nodes
 * @param copies replicas wanted, the first included
 * @param unreachable nodes that hold a replica or the attachment
 * @param resyncing reachable nodes whose replica is not in sync yet
 * @param receiving those of them whose resync has started; the others may be about to time out
 * @param faults at most one of each kind
 */
public record HealthReport(
    State state,
    int available,
    int copies,
    List<NodeId> unreachable,
    List<NodeId> resyncing,
    List<NodeId> receiving,
    List<VolumeFault> faults) {

  public static HealthReport of(
      VolumeRecord record, Predicate<NodeId> reachable, List<VolumeFault> faults) {
    Set<NodeId> inSync = new HashSet<>();
    List<NodeId> unreachable = new ArrayList<>();
    List<NodeId> resyncing = new ArrayList<>();
    List<NodeId> receiving = new ArrayList<>();
    for (Member member : record.membership().members()) {
      if (!reachable.test(member.node())) {
        if (!unreachable.contains(member.node())) {
          unreachable.add(member.node());
        }
      } else if (member.inSync()) {
        inSync.add(member.node());
      } else if (member.state() != ReplicaState.FAILED && !member.leaving()) {
        resyncing.add(member.node());
        if (member.state() == ReplicaState.SYNCING) {
          receiving.add(member.node());
        }
      }
    }
    int available = inSync.size(); // two on one node, during a change of class, count once
    VolumeSummary recorded = VolumeSummary.of(record);
    Optional<NodeId> stranded = recorded.node().filter(reachable.negate());
    stranded.filter(node -> !unreachable.contains(node)).ifPresent(unreachable::add);
    State state = recorded.state();
    if (state.writable() && available < record.spec().copiesToWrite()) {
      state = State.BLOCKED;
    } else if (state.writable() && (available < recorded.copies() || stranded.isPresent())) {
      state = State.DEGRADED;
    } else if (state == State.HEALTHY && RestoreChanges.lacksData(record)) {
      state = State.INCOMPLETE;
    }
    return new HealthReport(
        state,
        available,
        recorded.copies(),
        unreachable,
        available == 0 ? List.of() : resyncing,
        available == 0 ? List.of() : receiving,
        faults);
  }

  /** The state as users see it: a volume is Healthy only if its replicas were observed intact. */
  public String stateText() {
    return overridingFault().map(VolumeFault.Kind::reason).orElse(state.text());
  }

  private Optional<VolumeFault.Kind> overridingFault() {
    if (has(VolumeFault.Kind.DATA_LOST) && (isInSync() || impaired())) {
      return Optional.of(VolumeFault.Kind.DATA_LOST);
    }
    if (has(VolumeFault.Kind.QUARANTINED) && impaired() && available == 0) {
      return Optional.of(VolumeFault.Kind.QUARANTINED);
    }
    return Stream.of(
            VolumeFault.Kind.REPLICAS_DIFFER,
            VolumeFault.Kind.QUARANTINED,
            VolumeFault.Kind.OUT_OF_SPACE,
            VolumeFault.Kind.STALLED,
            VolumeFault.Kind.CORRUPT_BLOCKS,
            VolumeFault.Kind.UNVERIFIED)
        .filter(kind -> isInSync() && has(kind))
        .findFirst();
  }

  /** Whether all replicas are, whatever they hold. */
  public boolean isInSync() {
    return state == State.HEALTHY || state == State.INCOMPLETE;
  }

  /** What monitoring shows. Automation does not care whether a restore has finished. */
  public boolean isUnhealthy() {
    return abnormal() || state == State.INCOMPLETE;
  }

  /** Degraded or blocked. */
  public boolean impaired() {
    return state == State.DEGRADED || state == State.BLOCKED;
  }

  public boolean abnormal() {
    return impaired() || !faults.isEmpty();
  }

  public boolean has(VolumeFault.Kind kind) {
    return faults.stream().anyMatch(fault -> fault.kind() == kind);
  }

  /** Leaves out the faults' details, so that it changes only when the health does. */
  public String message() {
    String message =
        state == State.DEGRADED && available >= copies
            ? "the node that it is attached to does not respond"
            : state.meaning();
    if (!unreachable.isEmpty()) {
      message += "; unreachable: " + names(unreachable);
    }
    if (!faults.isEmpty()) {
      message += "; faults: " + names(faults.stream().map(fault -> fault.kind().reason()).toList());
    }
    return message;
  }

  /** Comma-separated. */
  public static String names(List<?> items) {
    return items.stream().map(Object::toString).collect(Collectors.joining(", "));
  }
}
