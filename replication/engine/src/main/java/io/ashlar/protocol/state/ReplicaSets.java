package io.ashlar.protocol.state;

import static io.ashlar.model.Invariants.check;

import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.model.NodeId;
import io.ashlar.model.ReplicaState;
import io.ashlar.protocol.Timing;
import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.peer.Members;
import java.util.Set;
import java.util.SortedSet;

/**
 * Computes the write quorum, and the other sets of members, as masks of slots. The quorum covers
 * every in-sync set that the record may hold (the union rule, I3) and the last sealed view (I4).
 * Loop thread only.
 */
public final class ReplicaSets {
  /** The running resync, as far as it affects the sets. */
  public interface ResyncProgress {
    /** The target's bit while it receives live writes, otherwise 0. */
    long streamingMask();

    /** The target's bit while it is about to join, otherwise 0. */
    long joiningMask();

    void targetFailed(MemberLink member, String reason);
  }

  private final CoordinatorStatus status;
  private final RecordClient record;
  private final Members members;
  private ResyncProgress resync;

  /** The in-sync set of the last view that all its members promised. */
  private long sealedMask;

  private int sealedEpoch;

  /** Cache keys of {@link #refreshInSync}. */
  private Membership inSyncOf;

  private MemberLink[] inSyncLinks;
  private long inSyncMask;
  private int inSyncCount;
  private int inSyncNodes;

  ReplicaSets(CoordinatorStatus status, RecordClient record, Members members) {
    this.status = status;
    this.record = record;
    this.members = members;
  }

  /** Completes construction; the resync scheduler itself depends on this object. */
  public void connect(ResyncProgress progress) {
    resync = progress;
  }

  public void sealed(long mask, int epoch) {
    sealedMask = mask;
    sealedEpoch = epoch;
  }

  /** Whether the member has forgotten its promise of the last view that was sealed. */
  public boolean hasForgottenView(MemberLink member) {
    return (sealedMask & member.bit()) != 0 && member.promise() < sealedEpoch;
  }

  /** Whether all members have promised the recorded epoch. */
  public boolean epochIsSealed() {
    return sealedEpoch == record.membership().epoch();
  }

  public long inSyncMask() {
    refreshInSync();
    check(
        Long.bitCount(inSyncMask) == inSyncCount,
        "%s: an in-sync replica has no link",
        record.current().volume());
    return inSyncMask;
  }

  public int inSyncCount() {
    refreshInSync();
    return inSyncCount;
  }

  /** See {@link Membership#inSyncNodes}. */
  int inSyncNodes() {
    refreshInSync();
    return inSyncNodes;
  }

  /** Whether the replica count is met without the members marked as leaving. */
  public boolean canDropLeaving() {
    return record.membership().stayingCount() > record.current().replicas();
  }

  /**
   * In-sync replicas beyond those that writes need, and beyond two: evicting a slow replica must
   * never remove the last redundancy.
   */
  public int spareReplicas() {
    return inSyncNodes() - Math.max(2, record.current().copiesToWrite());
  }

  /** Whether the member's link is unreliable, and the in-sync replicas with good links suffice. */
  public boolean canAvoid(MemberLink member) {
    Set<NodeId> unreliable = record.advice(status.now()).unreliable();
    return unreliable.contains(member.member().node())
        && record.membership().members().stream()
                .filter(Member::inSync)
                .map(Member::node)
                .filter(node -> !unreliable.contains(node))
                .distinct()
                .count()
            >= Math.max(2, record.current().copiesToWrite());
  }

  /** Whether the member is out of sync, responds, and is to stay in the volume. */
  public boolean awaitsResync(MemberLink link, Timing timing) {
    Member member = link.member();
    return !member.inSync()
        && member.state() != ReplicaState.FAILED
        && !(member.leaving() && canDropLeaving())
        && record.membership().member(member.replica()).isPresent()
        && !record.membership().durable().isDiverged(member.incarnation())
        && link.isWelcomed()
        && link.unresponsiveSince(status.now(), timing) < 0;
  }

  /** The members that must apply a write before it is acknowledged. */
  public long requiredMask() {
    long mask = sealedMask;
    if (record.current() != null) {
      mask |= knownInSyncMask();
      for (SortedSet<Long> set : record.unresolvedSets()) {
        mask |= maskOfKnown(set);
      }
    }
    return mask | resync.joiningMask();
  }

  /** The members that receive live writes: the required ones and a resync target. */
  public long streamMask() {
    return requiredMask() | resync.streamingMask();
  }

  /** The members that may serve reads. */
  public long readableMask() {
    long readable = 0;
    if (status.hasServed() && !status.isEnded()) {
      long candidates = inSyncMask() & sealedMask;
      for (MemberLink member : members.all()) {
        boolean candidate = (candidates & member.bit()) != 0;
        if (candidate
            && member.usable(record.membership().epoch())
            && member.health().isTrusted()) {
          readable |= member.bit();
        }
      }
    }
    return readable;
  }

  public boolean isJoining() {
    return resync.joiningMask() != 0;
  }

  /** Drops a resync target that could not apply a live write. */
  public void targetFailed(MemberLink member, String reason) {
    resync.targetFailed(member, reason);
  }

  private long knownInSyncMask() {
    refreshInSync();
    return inSyncMask;
  }

  /** Cached by identity: every I/O needs the in-sync set several times, and it rarely changes. */
  @SuppressWarnings("ReferenceEquality")
  private void refreshInSync() {
    Membership recorded = record.membership();
    if (recorded != inSyncOf || members.all() != inSyncLinks) {
      inSyncOf = recorded;
      inSyncLinks = members.all();
      inSyncMask = maskOfKnown(recorded.inSync());
      inSyncCount = recorded.inSyncCount();
      inSyncNodes = recorded.inSyncNodes();
    }
  }

  private long maskOfKnown(SortedSet<Long> replicas) {
    long mask = 0;
    for (MemberLink member : members.all()) {
      if (replicas.contains(member.member().replica())) {
        mask |= member.bit();
      }
    }
    return mask;
  }
}
