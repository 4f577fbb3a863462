package io.ashlar.protocol.state;

import io.ashlar.protocol.CoordinatorState;
import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.peer.Members;

/**
 * Decides whether I/O may proceed now. Writes need as many in-sync replicas as the failure mode
 * requires; reads need a valid lease from every required member (I7). Both stop while the
 * coordinator may be fenced. Loop thread only.
 */
public final class AckPolicy {

  private final CoordinatorStatus status;
  private final FenceDetector fence;
  private final ReplicaSets sets;
  private final RecordClient record;
  private final Members members;

  /** Deadline and owner of the group-snapshot barrier. */
  private long heldUntil;

  private long heldBy;

  AckPolicy(
      CoordinatorStatus status,
      FenceDetector fence,
      ReplicaSets sets,
      RecordClient record,
      Members members) {
    this.status = status;
    this.fence = fence;
    this.sets = sets;
    this.record = record;
    this.members = members;
  }

  /** Whether fewer replicas are in sync than the failure mode requires. */
  public boolean writesBlocked() {
    return !enoughReplicas();
  }

  /** Whether new versions may be assigned. */
  public boolean mayIssue() {
    return status.state() == CoordinatorState.SERVING
        && !fence.isSuspected()
        && sets.epochIsSealed()
        && !sets.isJoining()
        && enoughReplicas();
  }

  public boolean mayAcknowledge() {
    return isActive() && enoughReplicas();
  }

  public boolean mayServeReads() {
    return isActive() && leasesAreValid(sets.requiredMask());
  }

  /** Whether a group snapshot is withholding write acknowledgements. */
  public boolean holdsAcks() {
    return status.now() < heldUntil;
  }

  /** Sets the barrier; false if another token holds it. */
  public boolean hold(long token, long nanos) {
    if (holdsAcks() && heldBy != token) {
      return false;
    }
    heldBy = token;
    heldUntil = status.now() + nanos;
    return true;
  }

  /** Lifts the barrier, and returns whether it held until now. */
  public boolean release(long token) {
    boolean held = holdsAcks() && heldBy == token;
    if (heldBy == token) {
      heldUntil = 0;
    }
    return held;
  }

  private boolean enoughReplicas() {
    return sets.inSyncNodes() >= record.current().copiesToWrite();
  }

  private boolean leasesAreValid(long mask) {
    for (MemberLink member : members.all()) {
      if ((mask & member.bit()) != 0 && !member.lease().isValid(status.now())) {
        return false;
      }
    }
    return true;
  }

  private boolean isActive() {
    return switch (status.state()) {
      case SERVING, RECONFIGURING, CLOSING -> status.hasServed() && !fence.isSuspected();
      case OPENING, SEALING, CONVERGING, FENCED, CLOSED -> false;
    };
  }
}
