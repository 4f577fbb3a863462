package io.ashlar.protocol.membership;

import io.ashlar.model.Membership;
import io.ashlar.model.MembershipRules;
import io.ashlar.model.MultiAttachRules;
import io.ashlar.model.MultiAttachment;
import io.ashlar.model.NodeId;
import io.ashlar.model.Version;
import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.peer.ResponseHandler;
import io.ashlar.protocol.peer.SealRound;
import io.ashlar.protocol.state.CoordinatorContext;
import io.ashlar.protocol.state.CoordinatorStatus;
import io.ashlar.protocol.state.RecordClient;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.Done;
import io.ashlar.wire.Message.MarkClean;
import io.ashlar.wire.Message.Outcome;
import io.ashlar.wire.Message.Sealed;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Recovery after all in-sync replicas lost power. Each has every flushed write (I11) and some of
 * the others, like a disk with a volatile cache. One is chosen as authoritative, and the others
 * resync from it.
 *
 * <p>The choice is recorded before that replica is marked clean. Its durable version caps the
 * resync base of all other members, including those evicted earlier.
 *
 * <p>A consumer that survived may have cached writes that are now lost. Its attachment is therefore
 * revoked, and it gets I/O errors. Loop thread only.
 */
public final class PowerLossRecovery {
  private final CoordinatorContext context;
  private final CoordinatorStatus status;
  private final RecordClient record;
  private final SealRounds rounds;
  private final boolean inUse;
  private final Optional<NodeId> newDevice;
  private boolean markingClean;

  /** Attachments of a later generation have never been served. -1 until the recovery begins. */
  private long staleUpTo = -1;

  /**
   * @param newDevice this node, if its device has yet to be created
   */
  public PowerLossRecovery(
      CoordinatorContext context, SealRounds rounds, boolean inUse, Optional<NodeId> newDevice) {
    this.newDevice = newDevice;
    this.context = context;
    this.status = context.status();
    this.record = context.record();
    this.rounds = rounds;
    this.inUse = inUse;
  }

  /** Whether the recovery fails a device. */
  boolean inUse() {
    return inUse || record.membership().multiAttachments().stream().anyMatch(this::mayHaveDevice);
  }

  private boolean mayHaveDevice(MultiAttachment attachment) {
    return !newDevice.equals(Optional.of(attachment.node()));
  }

  /** Whether these members, which promised the epoch, both need and allow this recovery. */
  boolean isPossible(List<MemberLink> promised, SealRound round) {
    return promised.stream().noneMatch(member -> member.health().isTrusted())
        && promised.stream().anyMatch(member -> isEligible(member, round.promiseOf(member)));
  }

  /**
   * Runs the next step. Requires a current record and no record operation in flight.
   *
   * @param promised the in-sync members that promised the epoch; none is trusted
   * @return false if none is eligible
   */
  boolean recover(List<MemberLink> promised, SealRound round) {
    if (markingClean) {
      return true;
    }
    Optional<MemberLink> found =
        promised.stream()
            .filter(member -> isEligible(member, round.promiseOf(member)))
            .max(Comparator.comparingLong(member -> member.health().highest()));
    if (found.isEmpty()) {
      return false;
    }
    MemberLink chosen = found.get();
    Membership now = record.membership();
    long common = round.promiseOf(chosen).durableVersion();
    staleUpTo = staleUpTo < 0 ? now.generation() : staleUpTo;
    Membership next =
        MultiAttachRules.invalidated(
            following(now, chosen, common),
            it -> it.generation() <= staleUpTo && mayHaveDevice(it));
    if (next.equals(now) && !inUse) {
      markClean(chosen);
      return true;
    }
    status.log(
        String.format(
            "event=all_lost_power chosen=%x node=%s of=%s common=%s in_use=%s",
            chosen.member().replica(),
            chosen.member().node(),
            promised.size(),
            Version.text(common),
            inUse));
    if (inUse && now.isMultiAttached()) {
      next = MultiAttachRules.vacated(next).withCoordinator(Optional.empty());
    } else if (inUse) {
      next = next.withAttachment(now.attachment(), now.generation() + 1);
    }
    record.compareAndSet(next.withEpoch(now.epoch() + 1), context.now());
    return true;
  }

  private Membership following(Membership now, MemberLink chosen, long common) {
    Membership next = MembershipRules.following(now, chosen.member().replica(), common);
    long ceiling = Math.max(now.settled(), chosen.health().reached());
    for (MemberLink other : context.members().of(context.sets().inSyncMask() & ~chosen.bit())) {
      next = Departures.recorded(context, next, other, ceiling);
    }
    return next;
  }

  /** Whether it only lost power, and still has everything that it had synced. */
  private static boolean isEligible(MemberLink member, Sealed sealed) {
    long durable = sealed.durableVersion();
    boolean lacksDurable = Version.sequence(durable) > 0 && member.health().highest() < durable;
    return !sealed.clean() && sealed.whole() && !lacksDurable && !member.health().reverted();
  }

  private void markClean(MemberLink chosen) {
    markingClean = true;
    chosen.send(
        new MarkClean(context.members().nextRequest(), context.epoch()),
        new ResponseHandler() {
          @Override
          public void onResponse(Message response, long at) {
            markingClean = false;
            if (response instanceof Done done && done.outcome() == Outcome.OK) {
              chosen.health().markedClean();
              rounds.startOver();
            } else if (response instanceof Done) {
              context.monitor().memberFailed(chosen);
            } else {
              context.members().handleRefusal(chosen, response, at);
            }
          }

          @Override
          public void onDisconnect() {
            markingClean = false;
          }
        },
        context.now());
  }
}
