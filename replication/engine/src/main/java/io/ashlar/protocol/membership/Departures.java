package io.ashlar.protocol.membership;

import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.model.Version;
import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.state.CoordinatorContext;

/** Records what the resync of a member that leaves the in-sync set must know (I41). */
final class Departures {
  private Departures() {}

  static Membership recorded(
      CoordinatorContext context, Membership next, MemberLink leaving, long ceiling) {
    Member member = leaving.member();
    Membership departed =
        next.withDurable(next.durable().withDeparture(member.incarnation(), ceiling));
    // An image may be of a history that was discarded since, so it is compared in full.
    return leaving.health().reverted()
        ? departed.withMember(member.replica(), it -> it.withLastInSync(Version.NONE))
        : departed;
  }
}
