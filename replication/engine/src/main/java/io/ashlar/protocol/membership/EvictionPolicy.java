package io.ashlar.protocol.membership;

import io.ashlar.protocol.Demand;
import io.ashlar.protocol.Timing;
import io.ashlar.protocol.peer.MemberHealth;
import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.state.CoordinatorContext;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Chooses the replicas to evict from the in-sync set; {@link Reconfiguration} carries it out. At
 * least one trusted replica always remains. Loop thread only.
 */
public final class EvictionPolicy {

  private final CoordinatorContext context;
  private final Timing timing;

  private final Supplier<Demand> demand;
  private final TimeoutPolicy timeouts;

  public EvictionPolicy(CoordinatorContext context, Timing timing, Supplier<Demand> demand) {
    this.context = context;
    this.timing = timing;
    this.demand = demand;
    this.timeouts = new TimeoutPolicy(context, timing, demand);
  }

  /** Updates the evidence on timeouts; call once in each step, before any decision. */
  public void observe() {
    timeouts.observe();
  }

  /** Whether members have timed out a while ago, and may still not be evicted. */
  public boolean isStalemate() {
    return timeouts.isStalemate() && !context.record().busy() && candidates().isEmpty();
  }

  /** Names the in-sync members that have timed out, for operators; "" if there are none. */
  public String waitingFor() {
    return timeouts.timedOutMask() == 0
        ? ""
        : context.members().of(timeouts.timedOutMask()).stream()
            .map(member -> member.member().node().value())
            .collect(Collectors.joining(", ", "responses from the in-sync replicas on ", ""));
  }

  /**
   * The members to evict now: defective ones first, then those that have timed out, otherwise a
   * slow one, otherwise those marked as leaving.
   */
  List<MemberLink> candidates() {
    long inSync = context.sets().inSyncMask();
    long defective = defectiveMask(inSync);
    long timedOut = timeouts.timedOutMask();
    if ((inSync & ~defective & ~timedOut) == 0) {
      context.status().waitFor("no in-sync replica is reachable, clean and complete");
      return List.of();
    }
    if (defective != 0) {
      return defective(defective, inSync & ~defective & ~timedOut);
    }
    if (timedOut != 0) {
      return timeouts.mayEvict() ? context.members().of(timedOut) : List.of();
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
        if (slow == null && delaysRequests(member, inSync)) {
          slow = member;
        } else {
          othersUsable &= member.usable(context.epoch());
        }
      }
    }
    return slow != null && othersUsable ? List.of(slow) : List.of();
  }

  private boolean delaysRequests(MemberLink member, long inSync) {
    return (member.latency().isLagging() && hasPeerInClass(member, inSync))
        || (context.sets().canAvoid(member) && demand.get().writes());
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

  /** The members that lack data or cannot store it, by their own report. */
  private long defectiveMask(long inSync) {
    long mask = 0;
    for (MemberLink member : context.members().all()) {
      if (isUntrusted(member)
          || member.health().failed()
          || member.isRefusing(context.now(), timing)) {
        mask |= member.bit();
      }
    }
    return mask & inSync;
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
  private List<MemberLink> defective(long mask, long rest) {
    List<MemberLink> defective = context.members().of(mask);
    if (defective.stream().anyMatch(member -> mayRefute(member, rest))) {
      context.status().waitFor("the promise of a replica that has newer writes");
      return List.of();
    }
    long since =
        defective.stream()
            .mapToLong(this::unresponsiveSince)
            .filter(it -> it >= 0)
            .min()
            .orElse(Long.MIN_VALUE);
    if (context.members().of(rest).stream().allMatch(member -> member.respondedSince(since))) {
      return defective;
    }
    context.status().waitFor("responses from the remaining replicas");
    return List.of();
  }

  /**
   * Whether its versions may yet show that the remaining members went back in time. It would then
   * be the one to keep, although it lost power.
   */
  private boolean mayRefute(MemberLink member, long rest) {
    MemberHealth health = member.health();
    if (context.status().hasServed()
        || !member.isWelcomed()
        || unresponsiveSince(member) >= 0
        || health.reverted()
        || !health.complete()) {
      return false;
    }
    List<MemberLink> others = context.members().of(rest);
    boolean compared = health.isSealed() && others.stream().allMatch(it -> it.health().isSealed());
    return !compared && others.stream().allMatch(it -> it.health().held() < health.highest());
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
