package io.ashlar.protocol.resync;

import static io.ashlar.model.Invariants.check;

import io.ashlar.model.Blocks;
import io.ashlar.model.Member;
import io.ashlar.model.ReplicaState;
import io.ashlar.model.Snapshot;
import io.ashlar.model.internal.Feature;
import io.ashlar.model.internal.ResumeToken;
import io.ashlar.protocol.io.WritePipeline;
import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.peer.SealRound;
import io.ashlar.protocol.resync.DeltaCopy.StaleRange;
import io.ashlar.protocol.snapshot.SnapshotPath;
import io.ashlar.protocol.state.CoordinatorContext;
import io.ashlar.protocol.state.CoordinatorStatus;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.BeginAttempt;
import io.ashlar.wire.Message.Begun;
import io.ashlar.wire.Message.PrepareJoin;
import io.ashlar.wire.Message.Pull;
import io.ashlar.wire.internal.Sweep;
import java.util.Arrays;
import java.util.List;

/**
 * One resync attempt, on the coordinator's side; {@link ResyncState} lists the steps. The target
 * joins the in-sync set only when complete, verified and synced (I6).
 *
 * <p>The order matters: the target enters the live stream at {@code liveFrom}; all older writes
 * reach every in-sync member; only then is the delta listed. So every write is in the stream, in
 * the delta, or in both.
 *
 * <p>From feature level 4 the target then sweeps the volume and its snapshots together. Below that,
 * it first copies its missing snapshots, oldest first, and a new one takes it out of the stream
 * again. Loop thread only.
 */
public final class ResyncSession {
  private static final int COMPARE_ROUNDS_MAX = 3;

  /** Few enough extents to compare while writes are paused. */
  private static final int HELD_EXTENTS_MAX = 4;

  /** Limit on comparison rounds that fail to halve the remainder, as under whole-volume trims. */
  private static final int STALLED_CHECKS_MAX = 4;

  private final CoordinatorContext context;
  private final CoordinatorStatus status;
  private final WritePipeline writes;
  private final SnapshotPath snapshots;
  private final ResyncThrottle throttle;
  private final MemberLink target;
  private final long attempt;
  private final long connection;
  private final StepRequests requests;
  private final boolean sweeps;
  private final RecentRate rate;

  private ResyncState state = ResyncState.MARKING;
  private long liveFrom = Long.MAX_VALUE;

  /** Shrinks with each snapshot that the target receives. */
  private StaleRange stale;

  /** The newest snapshot that the target has, with all older ones. */
  private int newestSnapshot;

  private SnapshotCopy snapshotCopy;
  private DeltaCopy copy;
  private SweepDriver sweep;
  private long drained;
  private int checkedExtents;
  private int stalledChecks;

  /** The target may still be running an obsolete pull. */
  private boolean obsoletePull;

  private int compareRounds;
  private long pulledBefore;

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
    this.sweeps = context.members().allSupport(Feature.SWEEPS.level());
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
      case SETTLING,
          SWEEPING,
          LISTING,
          PULLING,
          CHECKING,
          DRAINING,
          COMPARING,
          PREPARING,
          SWAPPING ->
          true;
      case MARKING, SEALING, BEGINNING, SNAPSHOTS, DONE, ABORTED -> false;
    };
  }

  /**
   * Whether the target is about to join: acknowledgements require it, and new writes are paused.
   */
  boolean isJoining() {
    return switch (state) {
      case DRAINING, COMPARING, PREPARING, SWAPPING -> true;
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
    return sweeps && !ResumeToken.isHeldBy(recorded)
        ? ResumeToken.granted(recorded, context.epoch())
        : recorded.withState(ReplicaState.SYNCING);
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
      case SNAPSHOTS -> copySnapshots();
      case SETTLING -> settle();
      case SWEEPING -> sweep();
      case LISTING -> list();
      case PULLING -> pull();
      case CHECKING -> compareAhead();
      case DRAINING -> drain();
      case COMPARING -> compare();
      case PREPARING -> prepare();
      case MARKING, SWAPPING, DONE, ABORTED -> {}
    }
  }

  private void begin() {
    if (requests.isPending() || !target.usable(context.epoch())) {
      return;
    }
    if (sweeps && snapshots.isAnnouncing()) {
      return; // the target may have that snapshot from an earlier attempt, and must keep it
    }
    requests.send(
        target,
        beginRequest(target.member()),
        response -> {
          Begun begun = (Begun) response;
          stale = new StaleRange(begun.base(), begun.fresh());
          newestSnapshot = begun.newestSnapshot();
          transitionTo(ResyncState.SNAPSHOTS);
        });
  }

  private Message beginRequest(Member member) {
    long request = requests.nextId();
    List<Snapshot> all = snapshots.replicated().stream().distinct().toList();
    if (sweeps) {
      return new Sweep.Begin(
          request,
          context.epoch(),
          attempt,
          member.lastInSync(),
          member.joinAttempt(),
          context.sizeBytes(),
          all);
    }
    boolean empty = member.lastInSync() == 0 && member.joinAttempt() == 0;
    return new BeginAttempt(request, context.epoch(), attempt, member.lastInSync(), empty, all);
  }

  // ---- snapshots

  private void copySnapshots() {
    if (sweeps) {
      enterStream();
      writes.setIssueListener((_, _) -> requireStream());
      return;
    }
    if (obsoletePull) {
      cancelPull();
      return;
    }
    if (snapshotCopy != null && snapshotCopy.advance()) {
      newestSnapshot = snapshotCopy.snapshot().number();
      stale = new StaleRange(snapshotCopy.snapshot().version(), new long[0]);
      pulledBefore += snapshotCopy.copy().pulledExtents();
      snapshotCopy = null;
    }
    if (snapshotCopy == null && !snapshots.isAnnouncing()) {
      List<Snapshot> upToNext = upToNextSnapshot();
      if (upToNext.isEmpty()) {
        enterStream();
      } else {
        snapshotCopy =
            new SnapshotCopy(
                context, throttle, requests, this::abort, target, attempt, upToNext, stale);
        snapshotCopy.advance();
      }
    }
  }

  /**
   * Cancels the running pull with an empty one. Otherwise current data could overwrite the snapshot
   * that is being copied.
   */
  private void cancelPull() {
    if (!requests.isPending() && target.usable(context.epoch())) {
      requests.sendUntimed(
          target,
          new Pull(requests.nextId(), context.epoch(), attempt, liveFrom, new long[0], List.of()),
          response -> {
            obsoletePull = false;
            requests.settled();
          },
          refusal -> abort("Pull returned " + refusal.outcome()));
    }
  }

  /** The target's snapshots plus the next missing one; empty if none is missing. */
  private List<Snapshot> upToNextSnapshot() {
    List<Snapshot> all = snapshots.replicated();
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).number() > newestSnapshot) {
        return all.subList(0, i + 1);
      }
    }
    return List.of();
  }

  /** Whether a snapshot can be taken now: not while the target is about to join. */
  boolean allowsSnapshot() {
    return !isJoining();
  }

  /** Takes the target out of the live stream, so that it can copy a new snapshot first. */
  void leaveStream() {
    if (inStream() && !sweeps) {
      obsoletePull |= state == ResyncState.PULLING;
      writes.stopStream(target);
      writes.clearIssueListener();
      pulledBefore += copy == null ? 0 : copy.pulledExtents();
      copy = null;
      liveFrom = Long.MAX_VALUE;
      transitionTo(ResyncState.SNAPSHOTS);
    }
  }

  // ---- current content

  private void enterStream() {
    liveFrom = writes.nextVersion();
    writes.startStream(target);
    transitionTo(ResyncState.SETTLING);
    status.log(
        event("resync_begun")
            + String.format(
                " base=%x live_from=%x fresh=%s",
                stale.base(), liveFrom, Arrays.toString(stale.fresh())));
  }

  /** A sweep verifies each extent once, so the target must not miss a later write. */
  private void requireStream() {
    if (!writes.isStreaming(target)) {
      abort("the live stream was interrupted");
    }
  }

  private void settle() {
    if (writes.appliedBy(context.sets().requiredMask(), liveFrom)) {
      if (sweeps) {
        sweep =
            new SweepDriver(
                context, writes, throttle, requests, this::abort, target, attempt, liveFrom);
        transitionTo(ResyncState.SWEEPING);
        sweep();
      } else {
        copy =
            new DeltaCopy(
                context, throttle, requests, this::abort, target, attempt, 0, stale, liveFrom);
        transitionTo(ResyncState.LISTING);
        list();
      }
    }
  }

  private void sweep() {
    if (sweep.advance()) {
      writes.joined(target, liveFrom);
      transitionTo(ResyncState.DRAINING);
      drain();
    }
  }

  private void list() {
    if (copy.list()) {
      copy.planPull();
      transitionTo(ResyncState.PULLING);
      pull();
    }
  }

  private void pull() {
    if (copy.pull() && !isFinished()) {
      transitionTo(ResyncState.CHECKING);
      stalledChecks = 0;
      startChecking();
      compareAhead();
    }
  }

  private void startChecking() {
    checkedExtents = copy.unverifiedExtents();
    copy.startComparing();
    writes.setIssueListener(copy::written);
  }

  /**
   * Compares while writes continue, because a full rebuild takes minutes per terabyte. Each round
   * covers only the extents written during the previous one.
   */
  private void compareAhead() {
    if (!copy.compare() || isFinished()) {
      return;
    }
    int left = copy.unverifiedExtents();
    stalledChecks += left < checkedExtents / 2 ? 0 : 1;
    if (left > HELD_EXTENTS_MAX && stalledChecks < STALLED_CHECKS_MAX) {
      startChecking();
      copy.compare();
    } else {
      writes.joined(target, liveFrom);
      transitionTo(ResyncState.DRAINING);
    }
  }

  private void drain() {
    if (writes.appliedBy(context.sets().requiredMask(), Long.MAX_VALUE)) {
      drained = writes.lastVersion();
      if (sweeps) {
        transitionTo(ResyncState.PREPARING);
        prepare();
      } else {
        copy.startComparing();
        transitionTo(ResyncState.COMPARING);
        compare();
      }
    }
  }

  private void compare() {
    if (!copy.compare()) {
      return;
    }
    int different = copy.differentExtents();
    if (different == 0) {
      transitionTo(ResyncState.PREPARING);
      prepare();
      return;
    }
    status.log(event("resync_differs") + " extents=" + different);
    compareRounds++;
    if (compareRounds >= COMPARE_ROUNDS_MAX) {
      abort("replicas still differ after " + compareRounds + " rounds");
      return;
    }
    copy.planPullOfDifferent();
    transitionTo(ResyncState.PULLING);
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
    return sweep != null
        ? sweep.last().receivedBytes()
        : (pulledBefore + (current() == null ? 0 : current().pulledExtents()))
            * Blocks.EXTENT_BYTES;
  }

  /** Includes the earlier attempts of a rebuild. */
  public long doneBytes() {
    return sweep != null ? sweep.last().doneBytes() : transferredBytes();
  }

  public long leftBytes() {
    return sweep != null
        ? sweep.last().leftBytes()
        : current() == null ? 0 : current().leftToPull() * Blocks.EXTENT_BYTES;
  }

  public long bytesPerSecond() {
    return rate.perSecond(transferredBytes(), context.now());
  }

  private DeltaCopy current() {
    return snapshotCopy == null ? copy : snapshotCopy.copy();
  }

  public long startedAt() {
    return startedAt;
  }
}
