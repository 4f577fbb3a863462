package io.ashlar.protocol.io;

import static io.ashlar.model.Invariants.check;

import io.ashlar.block.BlockRequest.Status;
import io.ashlar.protocol.SharingNotice;
import io.ashlar.protocol.SyncCoverage;
import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.peer.ResponseHandler;
import io.ashlar.protocol.peer.SlowReplicaDetector;
import io.ashlar.protocol.state.CoordinatorContext;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.Done;
import io.ashlar.wire.Message.Outcome;
import io.ashlar.wire.Message.Sync;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Flushes with group commit: requests that arrive during one round of syncs share the next. A flush
 * succeeds only when every required member has synced (I11). A client's flush needs no round if its
 * writes were durable, or earlier syncs cover them (I23). Loop thread only.
 */
public final class FlushPath {
  /** Receives the outcome. */
  public interface Callback {
    void done(Status status);
  }

  /**
   * @param clientVisible whether it needs as many replicas as the failure mode requires
   */
  private record Waiter(Callback done, boolean clientVisible) {}

  /**
   * A client's flush, with the highest version acknowledged before it, and the highest volatile
   * one.
   */
  private record Commit(Callback done, long version, long lastVolatile) {}

  private final CoordinatorContext context;
  private final WritePipeline writes;
  private final SyncedVersions synced;

  /** Those for which it is not known yet whether they need a round. */
  private final List<Commit> commits = new ArrayList<>();

  private final List<Waiter> next = new ArrayList<>();

  private List<Waiter> current = List.of();
  private long syncedMask;
  private SlowReplicaDetector.FanOut fanOut;

  /** By slot, the connection on which this round's sync was sent. */
  private final Map<Integer, Long> sentOn = new HashMap<>();

  private long round;

  /** What the current round covers. */
  private long roundVersion;

  private long flushed;

  public FlushPath(CoordinatorContext context, WritePipeline writes) {
    this.context = context;
    this.writes = writes;
    this.synced = writes.synced();
  }

  /** Makes everything acknowledged so far durable. */
  public void flush(Callback done) {
    next.add(new Waiter(done, true));
  }

  /** Like {@link #flush}, but only for writes, trims and zeroes. */
  void flushWrites(Callback done) {
    writes.durability().flushStarted();
    Callback ended =
        status -> {
          writes.durability().flushEnded();
          done.done(status);
        };
    commits.add(new Commit(ended, writes.lastAcknowledged(), writes.lastVolatile()));
  }

  /** Like {@link #flush}, but succeeds with fewer replicas than the failure mode requires. */
  public void flushForShutdown(Callback done) {
    next.add(new Waiter(done, false));
  }

  /** A version that every in-sync member has durably reached (I40). */
  public long flushed() {
    return flushed;
  }

  public void noteFlushed(long version) {
    flushed = Math.max(flushed, version);
  }

  public void pump() {
    if (!current.isEmpty()) {
      completeIfDone();
    }
    if (!commits.isEmpty()) {
      decideCommits();
    }
    if (writes.durability().takeEarlySync()) {
      flush(_ -> writes.durability().earlySyncEnded());
    }
    if (current.isEmpty() && !next.isEmpty()) {
      current = List.copyOf(next);
      next.clear();
      syncedMask = 0;
      fanOut = new SlowReplicaDetector.FanOut(context.now());
      sentOn.clear();
      round++;
      roundVersion = writes.lastAcknowledged();
    }
    if (!current.isEmpty()) {
      send();
    }
    // A client that only uses FUA never flushes.
    if (writes.lastDurable() > flushed
        && isCovered(Math.min(writes.lastVolatile(), writes.lastDurable()))) {
      noteFlushed(writes.lastDurable());
    }
  }

  /** Completes those that are covered. The others wait for the running round, or get one. */
  private void decideCommits() {
    List<Commit> undecided = List.copyOf(commits);
    commits.clear();
    for (Commit commit : undecided) {
      if (isCovered(commit.lastVolatile) && context.policy().mayAcknowledge() && knowsAllWrites()) {
        check(context.sets().requiredMask() != 0, "acknowledging a flush without replicas");
        noteFlushed(commit.version);
        commit.done.done(Status.OK);
      } else if (!current.isEmpty()) {
        commits.add(commit);
      } else {
        next.add(new Waiter(commit.done, true));
      }
    }
  }

  /** Without its leases, a successor may have acknowledged another node's writes (I26). */
  private boolean knowsAllWrites() {
    return !context.record().membership().isMultiAttached() || context.policy().mayServeReads();
  }

  private boolean isCovered(long version) {
    long covered = 0;
    for (MemberLink member : context.members().all()) {
      if (synced.covers(member, version)) {
        covered |= member.bit();
      }
    }
    return (context.sets().requiredMask() & ~covered) == 0;
  }

  private void send() {
    for (MemberLink member : context.members().all()) {
      boolean wanted =
          (context.sets().requiredMask() & ~syncedMask & member.bit()) != 0
              && member.usable(context.epoch())
              && sentOn.getOrDefault(member.slot(), -1L) != member.connection();
      if (wanted) {
        sentOn.put(member.slot(), member.connection());
        sendTo(member, round);
      }
    }
  }

  private void sendTo(MemberLink member, long forRound) {
    long streamed = writes.isStreaming(member) ? writes.lastVersion() : writes.watermark();
    SyncedVersions.Sent sent = synced.sending(member, writes.watermark(), streamed);
    member.send(
        new Sync(context.members().nextRequest(), context.epoch(), writes.watermark()),
        new ResponseHandler() {
          @Override
          public void onResponse(Message response, long now) {
            if (response instanceof Done done && done.outcome() == Outcome.OK) {
              writes.confirm(
                  sent, SharingNotice.withoutWait(done.detail()) == SyncCoverage.EARLIER_WRITES);
              if (forRound == round) {
                syncedMask |= member.bit();
                context
                    .monitor()
                    .recordResponse(member, member.latency().flushes(), fanOut, syncedByAll());
              }
            } else if (response instanceof Done) {
              context.monitor().memberFailed(member);
            } else {
              sentOn.remove(member.slot());
              context.members().handleRefusal(member, response, now);
            }
          }

          @Override
          public void onDisconnect() {}
        },
        context.now());
  }

  private void completeIfDone() {
    boolean allowed =
        context.policy().mayAcknowledge() || current.stream().noneMatch(Waiter::clientVisible);
    if (syncedByAll() && allowed) {
      check(
          (context.sets().inSyncMask() & ~syncedMask) == 0,
          "acknowledging a flush that an in-sync replica has not synced");
      check(roundVersion <= writes.lastVersion(), "a flush covers a version that was not issued");
      noteFlushed(roundVersion);
      finish(Status.OK);
    }
  }

  private boolean syncedByAll() {
    long required = context.sets().requiredMask();
    return (syncedMask & required) == required;
  }

  private void finish(Status status) {
    List<Waiter> done = current;
    current = List.of();
    done.forEach(each -> each.done.done(status));
  }

  /** Clears freed slots before they are reused. */
  public void clearSlots(long freedMask) {
    syncedMask &= ~freedMask;
  }

  public void failAll() {
    finish(Status.SHUT_DOWN);
    commits.forEach(commit -> next.add(new Waiter(commit.done, true)));
    commits.clear();
    current = List.copyOf(next);
    next.clear();
    finish(Status.SHUT_DOWN);
  }
}
