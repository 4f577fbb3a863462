package io.ashlar.protocol.membership;

import io.ashlar.model.Membership;
import io.ashlar.model.ReplicaVersions;
import io.ashlar.model.StaleReplicaRules;
import io.ashlar.model.Version;
import io.ashlar.protocol.peer.MemberHealth;
import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.state.CoordinatorContext;
import java.util.List;

/**
 * Compares the in-sync members with the record and with each other during a takeover, and withdraws
 * the trust in those that went back in time (I40). The verdict is reached again on each connection,
 * because the node may return with the right disk. Loop thread only.
 */
final class RevertedReplicas {
  private final CoordinatorContext context;

  RevertedReplicas(CoordinatorContext context) {
    this.context = context;
  }

  /** Must precede every decision on an eviction. */
  void examine() {
    Membership record = context.record().membership();
    List<MemberLink> inSync = context.members().of(context.sets().inSyncMask());
    long watermark = Version.NONE;
    for (MemberLink member : inSync) {
      watermark = Math.max(watermark, member.health().watermark());
    }
    for (MemberLink member : inSync) {
      if (member.isWelcomed()) {
        member.health().mustHold(watermark);
        judge(member, record, contradicts(record, member) || isBehindAny(member, inSync, record));
      }
    }
  }

  private static boolean contradicts(Membership record, MemberLink member) {
    return StaleReplicaRules.lacksPromise(record.settled(), member.promise())
        || StaleReplicaRules.lacksWrites(
            record, member.health().reached(), member.health().clean());
  }

  /** An image proves nothing, since it may be of a history that was discarded. */
  private static boolean isBehindAny(MemberLink member, List<MemberLink> peers, Membership record) {
    if (!member.health().isSealed()) {
      return false;
    }
    ReplicaVersions own = member.health().versions();
    for (MemberLink peer : peers) {
      if (peer != member
          && peer.health().isSealed()
          && !contradicts(record, peer)
          && StaleReplicaRules.isBehind(own, member.promise(), peer.health().versions())) {
        return true;
      }
    }
    return false;
  }

  private void judge(MemberLink member, Membership record, boolean reverted) {
    MemberHealth health = member.health();
    if (reverted && !health.reverted()) {
      context
          .status()
          .log(
              String.format(
                  "event=member_reverted node=%s promised=%s reached=%s settled=%s flushed=%s",
                  member.member().node(),
                  member.promise(),
                  Version.text(health.reached()),
                  Version.text(record.settled()),
                  Version.text(record.durable().flushed())));
    }
    if (!reverted && health.reverted()) {
      // A fence may have reached only the image, whose promise has left with it.
      context.record().invalidate();
    }
    health.setReverted(reverted);
  }

  /** The members that must not be sealed, because a new promise would erase the evidence. */
  long unsealableMask() {
    long settled = context.record().membership().settled();
    long mask = 0;
    for (MemberLink member : context.members().of(context.sets().inSyncMask())) {
      if (member.isWelcomed() && StaleReplicaRules.lacksPromise(settled, member.promise())) {
        mask |= member.bit();
      }
    }
    return mask;
  }

  /** The in-sync members that respond, and went back in time. */
  List<MemberLink> found() {
    return context.members().of(context.sets().inSyncMask()).stream()
        .filter(member -> member.isWelcomed() && member.health().reverted())
        .toList();
  }
}
