package io.ashlar.protocol.resync;

import static io.ashlar.model.Invariants.check;

import io.ashlar.model.Blocks;
import io.ashlar.model.ChangedExtents;
import io.ashlar.model.Member;
import io.ashlar.model.ReplicaState;
import io.ashlar.model.ResumeToken;
import io.ashlar.protocol.io.WritePipeline;
import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.peer.SealRound;
import io.ashlar.protocol.snapshot.SnapshotPath;
import io.ashlar.protocol.state.CoordinatorContext;
import io.ashlar.protocol.state.CoordinatorStatus;
import io.ashlar.wire.Message.Begun;
import io.ashlar.wire.Message.PrepareJoin;
import io.ashlar.wire.Sweep;
import java.util.Arrays;

/**
 * One resync attempt, on the coordinator's side; {@link ResyncState} lists the steps. The target
 * joins the in-sync set only when complete, verified and synced (I6).
 *
 * <p>The order matters: the target enters the live stream at {@code liveFrom}; all older writes
 * reach every in-sync member; only then is the delta listed. So every write is in the stream, in
 * the delta, or in both.
 *
 * <p>The target then sweeps the volume and its snapshots together. Loop thread only.
 */
public final class ResyncSession {

  private final CoordinatorContext context;
  private final CoordinatorStatus status;
  private final WritePipeline writes;
  private final SnapshotPath snapshots;
  private final ResyncThrottle throttle;
  private final MemberLink target;
  private final long attempt;
  private final long connection;
  private final StepRequests requests;
  private final RecentRate rate;

  private ResyncState state = ResyncState.MARKING;
  private long liveFrom = Long.MAX_VALUE;
  private Begun begun;
  private SweepDriver sweep;
  private long drained;

  private final long startedAt;

  ResyncSession(
      CoordinatorContext context,
      WritePipeline writes,
      SnapshotPath snapshots,
      ResyncThrottle throttle,
      MemberLink target,
      long attempt) {
    this.context = context;
    this.status = context.status();
    this.writes = writes;
    this.snapshots = snapshots;
    this.throttle = throttle;
    this.target = target;
    this.attempt = attempt;
    this.connection = target.connection();
    this.requests = new StepRequests(context, this::abort);
    this.startedAt = context.now();
    this.rate = new RecentRate(startedAt);
  }

  public MemberLink target() {
    return target;
  }

  public long attempt() {
    return attempt;
  }

  public ResyncState state() {
    return state;
  }

  boolean isFinished() {
    return state == ResyncState.DONE || state == ResyncState.ABORTED;
  }

  /** Whether the target receives live writes. */
  boolean inStream() {
    return switch (state) {
      case SETTLING, SWEEPING, DRAINING, PREPARING, SWAPPING -> true;
      case MARKING, SEALING, BEGINNING, BEGUN, DONE, ABORTED -> false;
    };
  }

  /**
   * Whether the target is about to join: acknowledgements require it, and new writes are paused.
   */
  boolean isJoining() {
    return switch (state) {
      case DRAINING, PREPARING, SWAPPING -> true;
      default -> false;
    };
  }

  /** Whether the target must promise each new epoch. */
  public boolean needsSeal() {
    return state != ResyncState.MARKING && !isFinished();
  }

  /** Whether the connection on which the attempt began has closed. */
  boolean isDisconnected() {
    return !target.isWelcomed() || target.connection() != connection;
  }

  private void transitionTo(ResyncState next) {
    check(
        state.canBecome(next),
        "resync of %x: illegal transition from %s to %s",
        target.member().replica(),
        state,
        next);
    state = next;
    requests.nextStep();
    if (isFinished()) {
      writes.clearIssueListener();
    }
  }

  public void abort(String reason) {
    if (!isFinished()) {
      status.log(event("resync_given_up") + " state=" + state + " reason=\"" + reason + "\"");
      transitionTo(ResyncState.ABORTED);
    }
  }

  private String event(String name) {
    return String.format(
        "event=%s replica=%x attempt=%x", name, target.member().replica(), attempt);
  }

  /** The target as the record must show it before the attempt begins. */
  Member asSyncing(Member recorded) {
    return ResumeToken.isHeldBy(recorded)
        ? recorded.withState(ReplicaState.SYNCING)
        : ResumeToken.granted(recorded, context.epoch());
  }

  /** The record now shows the target as SYNCING. */
  void marked() {
    transitionTo(ResyncState.SEALING);
  }

  /** The join is recorded, and all members have promised the new view. */
  public void joined() {
    transitionTo(ResyncState.DONE);
    status.log(
        event("resync_done")
            + " bytes="
            + transferredBytes()
            + " millis="
            + (context.now() - startedAt) / 1_000_000);
  }

  public void pump(SealRound targetSeal) {
    rate.sample(transferredBytes(), context.now());
    switch (state) {
      case SEALING -> {
        targetSeal.send(target.bit(), context.now());
        if (targetSeal.hasPromised(target)) {
          transitionTo(ResyncState.BEGINNING);
          begin();
        }
      }
      case BEGINNING -> begin();
      case BEGUN -> enterStream();
      case SETTLING -> settle();
      case SWEEPING -> sweep();

      case DRAINING -> drain();

      case PREPARING -> prepare();
      case MARKING, SWAPPING, DONE, ABORTED -> {}
    }
  }

  private void begin() {
    if (requests.isPending() || !target.usable(context.epoch())) {
      return;
    }
    if (snapshots.isAnnouncing()) {
      return; // the target may have that snapshot from an earlier attempt, and must keep it
    }
    Member member = target.member();
    requests.send(
        target,
        new Sweep.Begin(
            requests.nextId(),
            context.epoch(),
            attempt,
            member.lastInSync(),
            member.joinAttempt(),
            context.sizeBytes(),
            snapshots.replicated().stream().distinct().toList()),
        response -> {
          begun = (Begun) response;
          transitionTo(ResyncState.BEGUN);
        });
  }

  private void enterStream() {
    liveFrom = writes.nextVersion();
    writes.startStream(target);
    transitionTo(ResyncState.SETTLING);
    status.log(
        event("resync_begun")
            + String.format(
                " base=%x live_from=%x fresh=%s",
                begun.base(), liveFrom, Arrays.toString(begun.fresh())));
    writes.setIssueListener((_, _) -> requireStream());
  }

  /** A sweep verifies each extent once, so the target must not miss a later write. */
  private void requireStream() {
    if (!writes.isStreaming(target)) {
      abort("the live stream was interrupted");
    }
  }

  private void settle() {
    if (writes.appliedBy(context.sets().requiredMask(), liveFrom)) {
      sweep =
          new SweepDriver(
              context, writes, throttle, requests, this::abort, target, attempt, liveFrom);
      transitionTo(ResyncState.SWEEPING);
      sweep();
    }
  }

  private void sweep() {
    if (sweep.advance()) {
      writes.joined(target, liveFrom);
      transitionTo(ResyncState.DRAINING);
      drain();
    }
  }

  private void drain() {
    if (writes.appliedBy(context.sets().requiredMask(), Long.MAX_VALUE)) {
      check(
          sweep.last().cursor() == ChangedExtents.END, "a target joins before its sweep has ended");
      check(
          writes.appliedBy(context.sets().inSyncMask(), Long.MAX_VALUE),
          "a target joins while writes are in flight");
      drained = writes.lastVersion();
      transitionTo(ResyncState.PREPARING);
      prepare();
    }
  }

  private void prepare() {
    if (!requests.isPending() && target.usable(context.epoch())) {
      requests.send(
          target,
          new PrepareJoin(requests.nextId(), context.epoch(), attempt, drained),
          response -> {
            target.health().joinedBy(attempt);
            transitionTo(ResyncState.SWAPPING);
          });
    }
  }

  // ---- progress

  public long extentsDone() {
    return Math.ceilDiv(transferredBytes(), Blocks.EXTENT_BYTES);
  }

  public long extentsLeft() {
    return Math.ceilDiv(leftBytes(), Blocks.EXTENT_BYTES);
  }

  private long transferredBytes() {
    return sweep == null ? 0 : sweep.last().receivedBytes();
  }

  /** Includes the earlier attempts of a rebuild. */
  public long doneBytes() {
    return sweep == null ? 0 : sweep.last().doneBytes();
  }

  public long leftBytes() {
    return sweep == null ? 0 : sweep.last().leftBytes();
  }

  public long bytesPerSecond() {
    return rate.perSecond(transferredBytes(), context.now());
  }

  public long startedAt() {
    return startedAt;
  }
}
