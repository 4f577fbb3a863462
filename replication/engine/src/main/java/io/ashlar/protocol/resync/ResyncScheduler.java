package io.ashlar.protocol.resync;

import io.ashlar.model.Durability.Departure;
import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.model.ReplicaState;
import io.ashlar.model.ReplicaVersions;
import io.ashlar.model.StaleReplicaRules;
import io.ashlar.model.Version;
import io.ashlar.protocol.CoordinatorCounters;
import io.ashlar.protocol.Timing;
import io.ashlar.protocol.io.WritePipeline;
import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.peer.Members;
import io.ashlar.protocol.peer.ResponseHandler;
import io.ashlar.protocol.peer.SealRound;
import io.ashlar.protocol.snapshot.SnapshotPath;
import io.ashlar.protocol.state.CoordinatorContext;
import io.ashlar.protocol.state.CoordinatorStatus;
import io.ashlar.protocol.state.RecordClient;
import io.ashlar.protocol.state.ReplicaSets;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.Done;
import io.ashlar.wire.Message.FinishJoin;
import io.ashlar.wire.Message.Outcome;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Schedules the resyncs of a volume, at most one {@link ResyncSession} at a time: picks the target,
 * records it as SYNCING, and aborts if it becomes unreachable. Loop thread only.
 */
public final class ResyncScheduler implements ReplicaSets.ResyncProgress {
  private final CoordinatorContext context;
  private final CoordinatorStatus status;
  private final RecordClient record;
  private final Members members;
  private final WritePipeline writes;
  private final SnapshotPath snapshots;
  private final ResyncThrottle throttle;
  private final Timing timing;
  private final CoordinatorCounters counters;

  private Optional<ResyncSession> session = Optional.empty();
  private long notBefore;

  public ResyncScheduler(
      CoordinatorContext context,
      WritePipeline writes,
      SnapshotPath snapshots,
      ResyncThrottle throttle,
      Timing timing,
      CoordinatorCounters counters) {
    this.context = context;
    this.status = context.status();
    this.record = context.record();
    this.members = context.members();
    this.writes = writes;
    this.snapshots = snapshots;
    this.throttle = throttle;
    this.timing = timing;
    this.counters = counters;
  }

  public Optional<ResyncSession> current() {
    return session;
  }

  /** The target's bit if its session matches, otherwise 0. */
  public long maskOf(Predicate<ResyncSession> which) {
    return session.filter(which).map(current -> current.target().bit()).orElse(0L);
  }

  /**
   * Advances the current session, or starts one.
   *
   * @param round the seal round of the current epoch
   * @return true if the target is ready to join the in-sync set
   */
  public boolean advance(boolean mayStart, Supplier<SealRound> round) {
    if (session.isEmpty()) {
      start(mayStart);
      return false;
    }
    ResyncSession current = session.get();
    if (current.state() == ResyncState.SWAPPING) {
      return true;
    }
    throttle.setUrgent(record.membership().inSyncCount() == 1);
    if (isGone(current)) {
      current.abort("target unreachable or removed");
    } else if (context.sets().canAvoid(current.target())) {
      current.abort("the link to the target is unreliable");
    }
    if (current.state() == ResyncState.MARKING) {
      markSyncing(current);
    } else if (!current.isFinished()) {
      current.pump(round.get());
      examine(current, round.get());
    }
    if (current.isFinished()) {
      finish(current);
    } else if (current.state() == ResyncState.SWAPPING) {
      status.requestPass();
    }
    return false;
  }

  /** False while a snapshot must wait for the target's join. */
  public boolean allowsSnapshot() {
    return session.isEmpty() || !session.get().isJoining();
  }

  private boolean isGone(ResyncSession current) {
    return !isRecorded(current.target())
        || current.isDisconnected()
        || current.target().unresponsiveSince(context.now(), timing) >= 0;
  }

  /** A link outlives its entry in the record while the previous view requires it. */
  private boolean isRecorded(MemberLink member) {
    return record.membership().member(member.member().replica()).isPresent();
  }

  private void start(boolean mayStart) {
    if (!mayStart || context.now() < notBefore || record.uncertain() || record.busy()) {
      return;
    }
    for (MemberLink member : members.all()) {
      boolean wanted = context.sets().awaitsResync(member, timing);
      wanted &= !member.latency().isBackingOff(context.now()) || context.sets().spareReplicas() < 0;
      if (wanted && !context.sets().canAvoid(member)) {
        long attempt = writes.takeAttempt();
        session =
            Optional.of(new ResyncSession(context, writes, snapshots, throttle, member, attempt));
        status.requestPass();
        return;
      }
    }
  }

  private void markSyncing(ResyncSession current) {
    Member member = current.target().member();
    ReplicaState recorded = member.state();
    if (recorded == ReplicaState.IN_SYNC || recorded == ReplicaState.FAILED) {
      current.abort("target is recorded as " + recorded);
      return;
    }
    if (record.membership().durable().isDiverged(member.incarnation())) {
      current.abort("the target has writes that the in-sync replicas never had");
      return;
    }
    Membership next = marked(current);
    if (next.equals(record.membership())) {
      current.marked();
      status.requestPass();
    } else if (!record.busy() && !record.uncertain()) {
      record.compareAndSet(next, context.now());
    }
  }

  /** The record as it must be before the target makes a promise. */
  private Membership marked(ResyncSession current) {
    MemberLink target = current.target();
    Member syncing = current.asSyncing(target.member());
    // An image may be of a history that was discarded since, so it is compared in full (I40).
    Member based =
        StaleReplicaRules.lacksPromise(syncing.lastInSync(), target.promise())
            ? syncing.withLastInSync(Version.NONE)
            : syncing;
    Membership next = record.membership().withMember(based.replica(), _ -> based);
    Optional<Departure> departure = next.durable().departure(based.incarnation());
    boolean needsExamination =
        departure.isPresent() && target.health().highest() > departure.get().ceiling();
    return needsExamination
        ? next
        : next.withDurable(next.durable().withoutDeparture(based.incarnation()));
  }

  /**
   * Lets the resync begin, unless the target has flushed writes that the in-sync members lack
   * (I41). Its versions are complete only with its promise.
   */
  private void examine(ResyncSession current, SealRound round) {
    MemberLink target = current.target();
    Membership now = record.membership();
    long incarnation = target.member().incarnation();
    Optional<Departure> departure = now.durable().departure(incarnation);
    if (departure.isEmpty() || current.isFinished()) {
      return;
    }
    if (departure.get().diverged()) {
      current.abort("the target has writes that the in-sync replicas never had");
      return;
    }
    round.send(target.bit(), context.now());
    if (!round.hasPromised(target) || record.busy() || record.uncertain()) {
      return;
    }
    ReplicaVersions versions = target.health().versions();
    if (departure.get().isExceededBy(versions)) {
      status.log(
          String.format(
              "event=member_diverged node=%s flushed=%s durable=%s ceiling=%s",
              target.member().node(),
              Version.text(versions.flushed()),
              Version.text(versions.durable()),
              Version.text(departure.get().ceiling())));
      record.compareAndSet(
          now.withDurable(now.durable().withDiverged(incarnation))
              .withMember(target.member().replica(), it -> it.withState(ReplicaState.OUTDATED)),
          context.now());
    } else {
      record.compareAndSet(
          now.withDurable(now.durable().withoutDeparture(incarnation)), context.now());
    }
  }

  /** Aborts the session and allows another. */
  public void end(String reason) {
    session.ifPresent(current -> {
      current.abort(reason);
      finish(current);
    });
  }

  /** Aborts the session when the coordinator ends. */
  public void abort(String reason) {
    session.ifPresent(current -> current.abort(reason));
  }

  /** All members have promised the view that includes the target. */
  public void joined() {
    ResyncSession current = session.orElseThrow();
    current.joined();
    finish(current);
  }

  private void finish(ResyncSession current) {
    if (current.state() == ResyncState.DONE) {
      counters.joins++;
      counters.resyncExtents += current.extentsDone();
      notBefore = context.now();
    } else {
      counters.joinsGivenUp++;
      notBefore = context.now() + timing.renew();
    }
    session = Optional.empty();
    status.requestPass();
  }

  @Override
  public long streamingMask() {
    return maskOf(ResyncSession::inStream);
  }

  @Override
  public long joiningMask() {
    return maskOf(ResyncSession::isJoining);
  }

  @Override
  public void targetFailed(MemberLink member, String reason) {
    session
        .filter(current -> current.target() == member && !current.isFinished())
        .ifPresent(current -> {
          current.abort(reason);
          status.requestPass();
        });
  }

  /** Aborts for an unreachable target, unless the record may already contain its join. */
  public void dropUnreachableTarget() {
    if (session.filter(this::isGone).filter(current -> !maybeJoined(current)).isPresent()) {
      end("target unreachable or removed");
    }
  }

  private boolean maybeJoined(ResyncSession current) {
    long replica = current.target().member().replica();
    return record.membership().inSync().contains(replica)
        || record.unresolvedSets().stream().anyMatch(set -> set.contains(replica));
  }

  /** Has members clear their incomplete marker once their join is recorded and sealed. */
  public void finishJoins() {
    for (MemberLink member : members.all()) {
      if (member.needsFinishJoin(context.epoch())) {
        member.finishJoinSent(context.epoch());
        member.send(
            new FinishJoin(members.nextRequest(), context.epoch(), member.member().joinAttempt()),
            new ResponseHandler() {
              @Override
              public void onResponse(Message response, long at) {
                if (response instanceof Done done && done.outcome() == Outcome.OK) {
                  member.health().markerCleared();
                } else {
                  members.handleRefusal(member, response, at);
                }
              }

              @Override
              public void onDisconnect() {}
            },
            context.now());
      }
    }
  }
}
