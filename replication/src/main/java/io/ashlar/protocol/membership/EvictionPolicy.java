package io.ashlar.protocol.membership;

import io.ashlar.protocol.Timing;
import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.state.CoordinatorContext;
import java.util.ArrayList;
import java.util.List;

/**
 * Chooses the replicas to evict from the in-sync set; {@link Reconfiguration} carries it out. At
 * least one trusted replica always remains. Loop thread only.
 */
public final class EvictionPolicy {

  private final CoordinatorContext context;
  private final Timing timing;

  public EvictionPolicy(CoordinatorContext context, Timing timing) {
    this.context = context;
    this.timing = timing;
  }

  /**
   * The members to evict now: unresponsive or untrusted ones first, otherwise a slow one, otherwise
   * those marked as leaving.
   */
  List<MemberLink> candidates() {
    long inSync = context.sets().inSyncMask();
    if (anyFaulty(inSync)) {
      return faulty(inSync);
    }
    List<MemberLink> slow = slow(inSync);
    return slow.isEmpty() ? leaving(inSync) : slow;
  }

  /** At most one, and only if the others are usable and sufficient. */
  private List<MemberLink> slow(long inSync) {
    MemberLink slow = null;
    boolean othersUsable = context.status().hasServed() && context.sets().spareReplicas() > 0;
    for (MemberLink member : context.members().all()) {
      if ((inSync & member.bit()) != 0) {
        if (slow == null && member.latency().isLagging() && hasPeerInClass(member, inSync)) {
          slow = member;
        } else {
          othersUsable &= member.usable(context.epoch());
        }
      }
    }
    return slow != null && othersUsable ? List.of(slow) : List.of();
  }

  /** While a volume changes its disk class, the replica on the slower disks is expected to lag. */
  private boolean hasPeerInClass(MemberLink member, long inSync) {
    return context.members().of(inSync & ~member.bit()).stream()
        .anyMatch(other -> other.member().pool().equals(member.member().pool()));
  }

  /** The leaving members, once the others are usable and meet the replica count. */
  private List<MemberLink> leaving(long inSync) {
    boolean any = false;
    boolean othersUsable = context.status().hasServed();
    for (MemberLink member : context.members().all()) {
      if ((inSync & member.bit()) != 0) {
        any |= member.member().leaving();
        othersUsable &= member.member().leaving() || member.usable(context.epoch());
      }
    }
    return any && othersUsable && context.sets().canDropLeaving()
        ? context.members().of(inSync).stream().filter(member -> member.member().leaving()).toList()
        : List.of();
  }

  private boolean anyFaulty(long inSync) {
    for (MemberLink member : context.members().all()) {
      if ((inSync & member.bit()) != 0 && (unresponsiveSince(member) >= 0 || isUntrusted(member))) {
        return true;
      }
    }
    return false;
  }

  private long unresponsiveSince(MemberLink member) {
    return member.unresponsiveSince(context.now(), timing);
  }

  private static boolean isUntrusted(MemberLink member) {
    return member.isWelcomed() && !member.health().isTrusted();
  }

  /**
   * Evicts only if all others have responded since the failure began. Otherwise staggered power
   * losses could shrink the set to a replica that is down too.
   */
  private List<MemberLink> faulty(long inSync) {
    List<MemberLink> faulty = new ArrayList<>();
    List<MemberLink> rest = new ArrayList<>();
    long since = Long.MAX_VALUE;
    for (MemberLink member : context.members().of(inSync)) {
      long failedAt = unresponsiveSince(member);
      if (failedAt >= 0 || isUntrusted(member)) {
        faulty.add(member);
        since = Math.min(since, failedAt >= 0 ? failedAt : Long.MAX_VALUE);
      } else {
        rest.add(member);
      }
    }
    long respondedSince = since == Long.MAX_VALUE ? Long.MIN_VALUE : since;
    boolean allResponded = rest.stream().allMatch(member -> member.respondedSince(respondedSince));
    if (rest.isEmpty() || !allResponded) {
      context
          .status()
          .waitFor(
              rest.isEmpty()
                  ? "no in-sync replica is reachable, clean and complete"
                  : "responses from the remaining replicas");
      return List.of();
    }
    return faulty;
  }

  /**
   * Whether every in-sync member may have lost acknowledged writes. A new coordinator must then
   * take over, since this one's state assumes those writes.
   */
  public boolean noTrustedMember() {
    for (MemberLink member : context.members().all()) {
      if ((context.sets().inSyncMask() & member.bit()) != 0 && !isUntrusted(member)) {
        return false;
      }
    }
    return true;
  }

  /**
   * A member with an unverified tail is untrusted, so it is evicted and its resync compares the
   * tail with a peer (I29). If no trusted peer survives, the tails are all there is, and are
   * accepted.
   */
  public void acceptTailsWithoutPeer() {
    long unverified = 0;
    for (MemberLink member : context.members().all()) {
      unverified |= member.health().tailUnverified() ? member.bit() : 0;
    }
    long inSync = context.sets().inSyncMask();
    if ((unverified & inSync) == 0
        || context.members().of(inSync & ~unverified).stream().anyMatch(this::mayServeAsPeer)) {
      return;
    }
    for (MemberLink member : context.members().of(inSync & unverified)) {
      member.health().acceptTail();
      context.status().log("event=tail_not_compared node=" + member.member().node());
    }
  }

  private boolean mayServeAsPeer(MemberLink member) {
    return !isUntrusted(member) && unresponsiveSince(member) < 0;
  }
}
