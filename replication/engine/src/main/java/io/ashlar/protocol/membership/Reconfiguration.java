package io.ashlar.protocol.membership;

import io.ashlar.model.Membership;
import io.ashlar.model.ReplicaState;
import io.ashlar.model.Version;
import io.ashlar.protocol.CoordinatorCounters;
import io.ashlar.protocol.Timing;
import io.ashlar.protocol.io.WritePipeline;
import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.peer.SealRound;
import io.ashlar.protocol.resync.ResyncScheduler;
import io.ashlar.protocol.resync.ResyncSession;
import io.ashlar.protocol.resync.ResyncState;
import io.ashlar.protocol.state.CoordinatorContext;
import io.ashlar.protocol.state.CoordinatorStatus;
import io.ashlar.protocol.state.RecordClient;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * View changes: evicts replicas from the in-sync set, admits resynced ones, and advances the epoch.
 * Each change is a compare-and-set on the record. The previous view stays required until all
 * members have promised the new one (I4). Loop thread only.
 */
public final class Reconfiguration {

  public enum Progress {
    IN_PROGRESS,
    /** Nothing is left to change in the record. */
    RECORDED,
    /** All members have promised the recorded view and are trusted. */
    SEALED
  }

  private final CoordinatorContext context;
  private final CoordinatorStatus status;
  private final RecordClient record;
  private final SealRounds rounds;
  private final ResyncScheduler resyncs;
  private final EvictionPolicy eviction;
  private final WritePipeline writes;
  private final Timing timing;
  private final CoordinatorCounters counters;

  /** The highest watermark reported during the takeover. */
  private long reportedWatermark;

  private LongSupplier flushed = () -> Version.NONE;

  public Reconfiguration(
      CoordinatorContext context,
      SealRounds rounds,
      ResyncScheduler resyncs,
      EvictionPolicy eviction,
      WritePipeline writes,
      Timing timing,
      CoordinatorCounters counters) {
    this.context = context;
    this.status = context.status();
    this.record = context.record();
    this.rounds = rounds;
    this.resyncs = resyncs;
    this.eviction = eviction;
    this.writes = writes;
    this.timing = timing;
    this.counters = counters;
  }

  /** Completes construction. */
  public void connect(LongSupplier flushedVersion) {
    flushed = flushedVersion;
  }

  /** The record with what this coordinator knows to be flushed. */
  public Membership withFlushed(Membership membership) {
    return membership.withDurable(membership.durable().withFlushed(flushed.getAsLong()));
  }

  /** Runs the next step. Requires a current record and no record operation in flight. */
  public Progress advance() {
    resyncs.dropUnreachableTarget();
    Membership membership = record.membership();
    List<MemberLink> evicted = eviction.candidates();
    Optional<ResyncSession> joining =
        resyncs.current().filter(current -> current.state() == ResyncState.SWAPPING);
    boolean joinRecorded =
        joining.isPresent()
            && membership.inSync().contains(joining.get().target().member().replica());
    if (record.hasUnresolved() || context.fence().epochIsTaken() || writes.sequenceExhausted()) {
      advanceEpoch(membership);
    } else if (!evicted.isEmpty()) {
      evict(membership, evicted);
    } else if (joining.isPresent() && !joinRecorded) {
      admit(membership, joining.get());
    } else if (!status.hasServed()) {
      return Progress.RECORDED;
    } else {
      return seal(joinRecorded);
    }
    return Progress.IN_PROGRESS;
  }

  private void advanceEpoch(Membership membership) {
    int next = Math.max(membership.epoch(), context.fence().epochFloor()) + 1;
    compareAndSet(membership.withEpoch(next).withSettled(settled()));
  }

  private void evict(Membership membership, List<MemberLink> evicted) {
    Membership next = membership.withEpoch(membership.epoch() + 1).withSettled(settled());
    long lastInSync = Math.max(settled(), membership.settled());
    long ceiling = ceiling(next, evicted);
    for (MemberLink member : evicted) {
      long replica = member.member().replica();
      boolean slow =
          member.isSlow(context.now(), timing)
              || (member.unresponsiveSince(context.now(), timing) < 0
                  && context.sets().canAvoid(member));
      member.latency().evicting(slow);
      status.log(
          String.format(
              "event=member_removed replica=%x node=%s clean=%s whole=%s slow=%s"
                  + " last_in_sync=%s",
              replica,
              member.member().node(),
              member.health().clean(),
              member.health().complete(),
              slow,
              Version.text(lastInSync)));
      next =
          next.withMember(
              replica, old -> old.withState(ReplicaState.OUTDATED).withLastInSync(lastInSync));
      next = Departures.recorded(context, next, member, ceiling);
      counters.removals++;
      counters.slowRemovals += slow ? 1 : 0;
    }
    compareAndSet(next);
  }

  /** The highest version that the evicted members can have acknowledged together with the rest. */
  private long ceiling(Membership next, List<MemberLink> evicted) {
    if (status.hasServed()) {
      return Version.of(next.epoch(), 0); // they receive writes until the view has changed
    }
    long ceiling = next.settled();
    for (MemberLink member : context.members().of(context.sets().inSyncMask())) {
      if (!evicted.contains(member)) {
        ceiling = Math.max(ceiling, Math.max(member.health().held(), member.health().watermark()));
      }
    }
    return ceiling;
  }

  private void admit(Membership membership, ResyncSession joining) {
    long replica = joining.target().member().replica();
    ReplicaState recorded = joining.target().member().state();
    if (recorded != ReplicaState.SYNCING) {
      resyncs.end("target is recorded as " + recorded);
      return;
    }
    compareAndSet(
        membership
            .withEpoch(membership.epoch() + 1)
            .withSettled(settled())
            .withMember(
                replica,
                old -> old.withState(ReplicaState.IN_SYNC).withJoinAttempt(joining.attempt())));
  }

  private void compareAndSet(Membership next) {
    record.compareAndSet(withFlushed(next), context.now());
  }

  private Progress seal(boolean joinRecorded) {
    long inSync = context.sets().inSyncMask();
    SealRound round = rounds.forEpoch(false);
    long required = inSync | resyncs.maskOf(ResyncSession::needsSeal);
    round.send(required, context.now());
    status.waitFor("epoch promises from " + round.waitingFor(required, context.now()));
    boolean allTrusted =
        context.members().of(inSync).stream().allMatch(member -> member.health().isTrusted());
    if (!round.promisedBy(required) || !allTrusted) {
      return Progress.IN_PROGRESS;
    }
    context.sets().sealed(inSync, round.epoch());
    if (joinRecorded) {
      resyncs.joined();
    }
    status.waitFor("");
    return Progress.SEALED;
  }

  void noteWatermark(long watermark) {
    reportedWatermark = Math.max(reportedWatermark, watermark);
  }

  /** The version up to which every in-sync member is known to have all writes. */
  public long settled() {
    return status.hasServed() ? Math.max(writes.watermark(), reportedWatermark) : reportedWatermark;
  }

  /** Whether the in-sync set or the epoch must change. */
  public boolean isDue() {
    return record.hasUnresolved()
        || context.fence().epochIsTaken()
        || !eviction.candidates().isEmpty();
  }
}
