package io.ashlar.protocol.membership;

import io.ashlar.model.NodeId;
import io.ashlar.model.PeerAdvice;
import io.ashlar.protocol.Demand;
import io.ashlar.protocol.Timing;
import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.state.CoordinatorContext;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decides about in-sync members that have timed out. They have every acknowledged write, and the
 * fault may be this node's own, so their eviction must let waiting work proceed and rest on fresh
 * evidence (I36). Loop thread only.
 */
final class TimeoutPolicy {
  /** Longer than the controller takes to move pods away from a failed link. */
  private static final long PATIENCE = Duration.ofSeconds(60).toNanos();

  private final CoordinatorContext context;
  private final Timing timing;
  private final Supplier<Demand> demand;
  private final ControllerContact contact;
  private long timedOutMask;

  /** When the last of them stopped responding. */
  private long failedAt;

  /** The remaining members must have responded since then. */
  private long confirmAfter;

  /** When a member last returned; the others may be just behind it. */
  private long recoveredAt = Long.MIN_VALUE;

  TimeoutPolicy(CoordinatorContext context, Timing timing, Supplier<Demand> demand) {
    this.context = context;
    this.timing = timing;
    this.demand = demand;
    this.contact = new ControllerContact(context.record(), timing);
  }

  /** Updates the evidence; call before each decision. */
  void observe() {
    long now = context.now();
    long inSync = context.sets().inSyncMask();
    long late = 0;
    long timedOut = 0;
    failedAt = -1;
    for (MemberLink member : context.members().all()) {
      if ((inSync & member.bit()) != 0 && member.isLate(now, timing)) {
        long since = member.unresponsiveSince(now, timing);
        late |= member.bit();
        timedOut |= since >= 0 ? member.bit() : 0;
        failedAt = Math.max(failedAt, since);
      }
    }
    confirmAfter = failedAt + timing.memberTimeout() / 2;
    for (MemberLink member : knownDown(inSync & ~timedOut)) {
      timedOut |= member.bit();
      failedAt = Math.max(failedAt, downSince(member));
      confirmAfter = Math.max(confirmAfter, downSince(member));
    }
    if ((timedOutMask & inSync & ~timedOut) != 0) {
      recoveredAt = now;
    }
    timedOutMask = timedOut;
    boolean needsController =
        late != 0
            && nodesOf(inSync & ~late) < Math.max(2, copiesToWrite())
            && (demand.get().any() || upkeepWaits());
    if (needsController) {
      contact.poll(now);
    } else {
      contact.stop();
    }
  }

  /** Those of these members whose timeout need not be waited out. */
  private List<MemberLink> knownDown(long mask) {
    long down = 0;
    for (MemberLink member : context.members().all()) {
      if (!member.isWelcomed() && downSince(member) >= 0) {
        down |= member.bit() & mask;
      }
    }
    if (down == 0 || context.members().isLocalNodeStopping()) {
      return List.of();
    }
    List<MemberLink> members = context.members().of(down);
    boolean certain = members.stream().allMatch(this::isCertainlyDown);
    return certain || nodesOf(mask & ~down) > 1 ? members : List.of();
  }

  /** -1 unless there is better evidence than silence. */
  private long downSince(MemberLink member) {
    return isReportedDown(member) ? member.unheardSince() : member.absentSince();
  }

  /**
   * A failover follows the controller's own timeout, so the new coordinator only gives the node the
   * time to accept a connection.
   */
  private boolean isReportedDown(MemberLink member) {
    return !context.status().hasServed()
        && member.unheardSince() >= 0
        && context.now() - member.unheardSince() >= timing.memberTimeout() / 8
        && isFaulty(member.member().node())
        && !isFaulty(context.members().localNode());
  }

  /** A refused connection is not enough, because a firewall can refuse it too. */
  private boolean isCertainlyDown(MemberLink member) {
    return member.hasAnnouncedStop(context.now()) || isReportedDown(member);
  }

  long timedOutMask() {
    return timedOutMask;
  }

  /** Whether work has waited so long that the controller would have confirmed a dead node. */
  boolean isStalemate() {
    return timedOutMask != 0 && contact.hasLasted(context.now());
  }

  /** Whether to evict all that have timed out. Evicting only some would unblock nothing. */
  boolean mayEvict() {
    long rest = context.sets().inSyncMask() & ~timedOutMask;
    if (rest == 0 || !isEvidenceFresh(rest)) {
      return false;
    }
    Demand waiting = demand.get();
    boolean writable = nodesOf(rest) >= copiesToWrite();
    boolean unblocksRequest =
        waiting.reads()
            || (waiting.writes() && writable)
            || timedOut().anyMatch(member -> !member.readLoad().isIdle());
    if (!unblocksRequest && !waiting.upkeep() && !upkeepWaits()) {
      return false;
    }
    return nodesOf(rest) > 1
        || timedOut().allMatch(this::isAtFaultItself)
        || (contact.isSteady(context.now()) && mayLeaveOneNode(writable, unblocksRequest));
  }

  /** Otherwise staggered failures could shrink the set to a replica that is down too. */
  private boolean isEvidenceFresh(long rest) {
    long oldest = context.now() - timing.memberTimeout();
    long since = Math.max(oldest, confirmAfter);
    return recoveredAt <= oldest
        && context.members().of(rest).stream().allMatch(member -> member.respondedSince(since));
  }

  /** If that node is the faulty one and dies, only an operator can recover the volume. */
  private boolean mayLeaveOneNode(boolean writable, boolean unblocksRequest) {

    return (writable && unblocksRequest)
        || timedOut().allMatch(it -> isAtFaultItself(it) || isFaulty(it.member().node()))
        || (isOutOfPatience() && resyncWaits() && !isFaulty(context.members().localNode()));
  }

  /** No link can be the cause. */
  private boolean isAtFaultItself(MemberLink member) {
    return member.member().node().equals(context.members().localNode())
        || member.hasHungDisk(context.now(), timing)
        || isCertainlyDown(member);
  }

  private boolean upkeepWaits() {
    return resyncWaits()
        || advice().operationWaits()
        || (context.sets().canDropLeaving()
            && context.record().membership().members().stream()
                .anyMatch(it -> it.inSync() && it.leaving()));
  }

  private boolean resyncWaits() {
    return Stream.of(context.members().all())
        .filter(member -> context.sets().awaitsResync(member, timing))
        .map(member -> member.member().node())
        .anyMatch(node -> !isFaulty(node) && !advice().unreliable().contains(node));
  }

  private boolean isOutOfPatience() {
    return timedOutMask != 0 && context.now() - failedAt >= PATIENCE;
  }

  private boolean isFaulty(NodeId node) {
    return advice().faulty().contains(node);
  }

  private PeerAdvice advice() {
    return context.record().advice(context.now());
  }

  private Stream<MemberLink> timedOut() {
    return context.members().of(timedOutMask).stream();
  }

  private int copiesToWrite() {
    return context.record().current().copiesToWrite();
  }

  private long nodesOf(long mask) {
    return context.members().of(mask).stream().map(it -> it.member().node()).distinct().count();
  }
}
