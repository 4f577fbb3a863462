package io.ashlar.protocol.replica;

import io.ashlar.model.CoordinatorRef;
import io.ashlar.model.Version;
import io.ashlar.protocol.ReplicaSession;
import io.ashlar.protocol.SharingNotice;
import io.ashlar.protocol.Timing;
import io.ashlar.store.ReplicaStore;
import io.ashlar.wire.Message.Outcome;
import io.ashlar.wire.Message.Refused;
import io.ashlar.wire.Message.Renew;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A replica's side of the read lease and heartbeat. No other coordinator gets a promise until the
 * lease has expired or been released, which prevents stale reads (I7). Loop thread only.
 */
public final class LeaseGrantor {

  private final ReplicaStatus status;
  private final ReplicaStore store;
  private final BlockIo blockIo;
  private Optional<CoordinatorRef> holder = Optional.empty();
  private long expiresAt;

  public LeaseGrantor(ReplicaStatus status, ReplicaStore store, BlockIo blockIo) {
    this.status = status;
    this.store = store;
    this.blockIo = blockIo;
  }

  /** Leases are not persisted, so a new process assumes that the longest one was just granted. */
  public void assumeGranted(long now) {
    holder = store.meta().promise().holder();
    expiresAt = holder.isPresent() ? now + Timing.atMember(Timing.LEASE_MAX) : now;
  }

  /**
   * Whether {@code next} must wait. A successor that has locked the holder's state directory need
   * not: the lock proves that the holder is gone.
   */
  public boolean blocks(Optional<CoordinatorRef> next, long now) {
    if (holder.isEmpty() || now >= expiresAt) {
      return false;
    }
    return next.isEmpty()
        || (next.get().instance() != holder.get().instance()
            && !next.get().sameStateDir(holder.get()));
  }

  long remainingNanos(long now) {
    return expiresAt - now;
  }

  public void clear() {
    holder = Optional.empty();
  }

  /** Extends the lease. The response also grants credit and reports a corrupt extent, if any. */
  public void renew(ReplicaSession session, Renew renew, long now) {
    // A coordinator renews only after it has evicted this replica or accepted its tail.
    status.setTailUnverified(false);
    if (renew.leaseNanos() > Timing.LEASE_MAX) {
      // After a restart, this replica waits only for LEASE_MAX.
      session.send(new Refused(renew.request(), "lease too long: nanos=" + renew.leaseNanos()));
      return;
    }
    blockIo.noteWatermark(renew.watermark());
    holder = Optional.ofNullable(session.from());
    expiresAt = now + Timing.atMember(renew.leaseNanos());
    if (!renew.attemptOpen() && status.complete()) {
      long olderEpochs = Version.of(status.promise(), 0) - 1;
      store.dropTombstones(Math.min(blockIo.watermark(), olderEpochs));
    }
    session.grant();
    OptionalLong damaged = store.damagedExtent();
    long notice = store.isBusyWithOthers() ? SharingNotice.SHARED_AT_RENEWAL : 0;
    session.done(
        renew.request(), Outcome.OK, damaged.isPresent() ? damaged.getAsLong() + 1 : notice);
  }
}
