package io.ashlar.protocol.io;

import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.state.CoordinatorContext;

/**
 * Chooses the writes that replicas make durable before they respond, so that the flush after them
 * needs no round trip. Only speed depends on the choice: {@link FlushPath} syncs whatever else was
 * acknowledged (I23). A lone write gets an early sync instead, during which the client can already
 * receive the response and send its flush. Loop thread only.
 */
final class DurabilityPolicy {
  private enum EarlySync {
    NONE,
    DUE,
    RUNNING
  }

  private final CoordinatorContext context;
  private final CommitPattern pattern = new CommitPattern();
  private final WriteThroughBalance balance = new WriteThroughBalance();

  /** The client's flushes in progress. */
  private int flushes;

  private EarlySync earlySync = EarlySync.NONE;

  DurabilityPolicy(CoordinatorContext context) {
    this.context = context;
  }

  /**
   * Call once for each write, in the order of their versions.
   *
   * @param overlaps whether another write is in flight
   */
  boolean isDurable(WriteOp op, boolean overlaps) {
    if (op.client.request.fua() && !op.isRange()) {
      return true;
    }
    boolean endsCommit = pattern.nextWriteIsLast();
    if (op.isRange()) {
      return false;
    }
    boolean alone = !overlaps && flushes == 0;
    boolean pays = balance.charge(op.blocks, !alone);
    return switch (context.record().current().writeThrough()) {
      case ALWAYS -> true;
      case AUTO -> (pays || endsCommit) && !(alone && requestEarlySync());
      case NEVER -> false;
    };
  }

  /** False if one is under way: the next would have to wait for it, unlike a durable write. */
  private boolean requestEarlySync() {
    if (earlySync != EarlySync.NONE) {
      return false;
    }
    earlySync = EarlySync.DUE;
    return true;
  }

  /** If true, the caller syncs all issued writes and then calls {@link #earlySyncEnded}. */
  boolean takeEarlySync() {
    if (earlySync != EarlySync.DUE) {
      return false;
    }
    earlySync = EarlySync.RUNNING;
    return true;
  }

  void earlySyncEnded() {
    earlySync = EarlySync.NONE;
  }

  void flushStarted() {
    flushes++;
    if (pattern.flushed()) {
      context.members().measureSyncs(context.now());
      creditFlush();
    }
  }

  void flushEnded() {
    flushes--;
  }

  /** A flush waits for the slowest member. */
  private void creditFlush() {
    long roundTripNanos = 0;
    long diskNanos = 0;
    boolean known = true;
    for (MemberLink member : context.members().all()) {
      if ((context.sets().requiredMask() & member.bit()) != 0) {
        roundTripNanos = Math.max(roundTripNanos, member.syncCost().roundTripNanos());
        diskNanos = Math.max(diskNanos, member.syncCost().diskNanos());
        known &= member.syncCost().diskNanos() > 0;
      }
    }
    balance.flushed(roundTripNanos, known ? diskNanos : 0);
  }
}
