package io.ashlar.protocol.peer;

import io.ashlar.model.CoordinatorRef;
import io.ashlar.model.View;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.Pending;
import io.ashlar.wire.Message.Seal;
import io.ashlar.wire.Message.Sealed;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Collects the members' promises for one epoch, like the prepare phase of Paxos. A promise counts
 * only on the connection on which it was requested. Loop thread only.
 */
public final class SealRound {
  private final Members members;
  private final CoordinatorRef self;
  private final View view;
  private final boolean wantTail;

  /** By replica, the connection on which the last SEAL was sent. */
  private final Map<Long, Long> sentOn = new TreeMap<>();

  private final Map<Long, Long> retryAt = new TreeMap<>();
  private final Map<Long, Sealed> promises = new TreeMap<>();
  private final Map<Long, Long> pendingUntil = new TreeMap<>();

  public SealRound(Members members, CoordinatorRef self, View view, boolean wantTail) {
    this.members = members;
    this.self = self;
    this.view = view;
    this.wantTail = wantTail;
  }

  public int epoch() {
    return view.epoch();
  }

  /**
   * Sends SEAL to the members in the mask that have not received it on their current connection.
   */
  public void send(long mask, long now) {
    for (MemberLink member : members.all()) {
      boolean eligible =
          (mask & member.bit()) != 0 && member.isWelcomed() && !member.health().failed();
      if (eligible && due(member, now)) {
        sendTo(member, now);
      }
    }
  }

  private boolean due(MemberLink member, long now) {
    long replica = member.member().replica();
    if (sentOn.getOrDefault(replica, -1L) != member.connection()) {
      return true;
    }
    Long again = retryAt.get(replica);
    return again != null && now >= again;
  }

  private void sendTo(MemberLink member, long now) {
    long replica = member.member().replica();
    long connection = member.connection();
    sentOn.put(replica, connection);
    retryAt.remove(replica);
    promises.remove(replica);
    member.send(
        new Seal(members.nextRequest(), view.epoch(), view, Optional.of(self), wantTail),
        new ResponseHandler() {
          @Override
          public void onResponse(Message response, long at) {
            handle(member, response, at);
          }

          @Override
          public void onDisconnect() {
            promises.remove(replica);
          }
        },
        now);
  }

  private void handle(MemberLink member, Message response, long now) {
    long replica = member.member().replica();
    switch (response) {
      case Sealed sealed when sealed.epoch() == view.epoch() -> {
        member.promised(sealed);
        promises.put(replica, sealed);
        pendingUntil.remove(replica);
      }
      case Pending pending -> {
        retryAt.put(replica, now + pending.afterNanos());
        pendingUntil.put(replica, now + pending.afterNanos());
      }
      default -> members.handleRefusal(member, response, now);
    }
  }

  /** Whether all members in the mask have promised on their current connections. */
  public boolean promisedBy(long mask) {
    for (MemberLink member : members.all()) {
      boolean missing = (mask & member.bit()) != 0 && !hasPromised(member);
      if (missing) {
        return false;
      }
    }
    return true;
  }

  public boolean hasPromised(MemberLink member) {
    long replica = member.member().replica();
    return promises.containsKey(replica)
        && member.isWelcomed()
        && sentOn.get(replica) == member.connection();
  }

  public Sealed promiseOf(MemberLink member) {
    return promises.get(member.member().replica());
  }

  /** Describes the missing promises for operators. */
  public String waitingFor(long mask, long now) {
    StringBuilder text = new StringBuilder();
    for (MemberLink member : members.all()) {
      if ((mask & member.bit()) != 0 && !hasPromised(member)) {
        Long until = pendingUntil.get(member.member().replica());
        text.append(text.isEmpty() ? "" : ", ").append(member.member().node());
        if (!member.isWelcomed()) {
          text.append(" (unreachable)");
        } else if (until != null) {
          text.append(
              String.format(" (old lease for %s ms)", Math.max(0, until - now) / 1_000_000));
        }
      }
    }
    return text.toString();
  }
}
