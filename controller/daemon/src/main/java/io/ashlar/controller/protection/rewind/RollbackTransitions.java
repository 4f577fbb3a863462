package io.ashlar.controller.protection.rewind;

import io.ashlar.backup.history.Reversion;
import io.ashlar.controller.state.FormatState;
import io.ashlar.controller.state.RecoveredRollback;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.RestoreChanges;
import io.ashlar.controller.state.Rewind;
import io.ashlar.controller.state.RollbackJob;
import io.ashlar.controller.state.SnapshotChanges;
import io.ashlar.controller.state.VolumeHistory;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import io.ashlar.model.MembershipRules;
import java.util.Optional;

/** The record changes that request and cancel a rollback. */
public final class RollbackTransitions {
  private RollbackTransitions() {}

  static VolumeRecord request(VolumeRecord record, VolumeSnapshot to) {

    if (record.membership().rollback() == to.number() && !RecoveredRollback.isInDoubt(record)) {
      return record;
    }
    boolean busy = isInUse(record);
    if (busy || SnapshotChanges.next(record).isPresent()) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "volume %s %s: roll it back afterwards",
          record.id(),
          busy ? "is in use" : "has a pending snapshot");
    }
    if (record.membership().snapshot(to.number()).isEmpty()) {
      throw new RefusedException(Kind.NOT_FOUND, "snapshot '%s' does not exist", to.name());
    }

    return rollingBack(record, to);
  }

  private static VolumeRecord rollingBack(VolumeRecord record, VolumeSnapshot to) {
    boolean intact = record.membership().rollback() == 0 || record.membership().canCancelRollback();
    // The record takes the snapshot's format state, which a cancellation could not restore.
    boolean sameFormat = record.format() == to.format() && record.fsType().equals(to.fsType());
    VolumeRecord next = RollbackJob.released(record).rollingBack(to);
    return next.withMembership(next.membership().withRollbackUnstarted(intact && sameFormat));
  }

  /**
   * @param force accept a volume that may be partly rolled back
   */
  static VolumeRecord cancel(VolumeRecord record, boolean force) {
    RestoreChanges.requireFinished(record);
    if (record.membership().rollback() == 0) {
      throw refusal(record, "none is pending; it has finished or was already cancelled");
    }
    // A fenced coordinator cannot start the rollback, and its node may never return.
    if (isAttached(record)) {
      throw refusal(record, "it is in use. Stop its pods and wait until it is detached");
    }
    if (!force
        && record
            .rewind()
            .filter(it ->
                it.group().isPresent()
                    && it.failure().isEmpty()
                    && it.snapshot() == record.membership().rollback())
            .isPresent()) {
      throw refusal(
          record,
          "other volumes are rewound with it. Cancel the rewind with 'ashlar operation cancel', or"
              + " use --force to leave them at different times");
    }
    if (!record.membership().canCancelRollback()) {
      boolean hasFileSystem = record.spec().uses().stream().anyMatch(use -> !use.block());
      if (hasFileSystem && record.format() != FormatState.FORMATTED) {
        throw refusal(
            record,
            "the snapshot predates the file system, so the next mount could format over the data."
                + " Roll back to a newer snapshot instead");
      }
      if (!force) {
        throw refusal(
            record,
            "it may already have rewritten blocks. Let it finish, roll back to another snapshot, or"
                + " use --force to accept a mix of old and new blocks");
      }
    }
    VolumeRecord released = RollbackJob.released(record);
    return record
        .rewind()
        .filter(it ->
            !it.precedesRollback()
                && it.failure().isEmpty()
                && it.snapshot() == record.membership().rollback())
        .map(it -> released.withRewind(it.failed(cancellation(record, it)).in(it.phase())))
        .orElse(released)
        .withRollbackJob(Optional.empty())
        .withHistory(
            record.membership().canCancelRollback()
                ? VolumeHistory.withoutPending(record)
                : VolumeHistory.of(record))
        .withMembership(MembershipRules.rollbackCancelled(released.membership()))
        .withSnapshots(record.snapshots().withRollbackInDoubt(false));
  }

  private static String cancellation(VolumeRecord record, Rewind rewind) {
    if (!record.membership().canCancelRollback()) {
      return "its rollback was cancelled by force, and may have left a mix of old and new blocks";
    }
    return rewind.group().isEmpty()
        ? Rewind.CANCELLED
        : "its rollback was cancelled by force, so the volumes may be at different times";
  }

  /**
   * Cancels a held volume's rewind. If blocks may have been rewritten, it rolls back to the safety
   * snapshot. That needs no node now: the rollback precedes the next use.
   */
  static VolumeRecord reverse(VolumeRecord record, long nowMillis) {
    Rewind rewind = record.rewind().orElseThrow();
    if (rewind.precedesRollback()) {
      return Rewind.abandoned(record, Rewind.CANCELLED);
    }
    Optional<VolumeSnapshot> safety = Rewind.safetySnapshotOf(record);
    if (safety.isEmpty() || isAttached(record)) {
      return record.withRewind(
          rewind.failed(
              "volume %s could not return to its safety snapshot, and stays rewound"
                  .formatted(record.displayName())));
    }
    if (Rewind.isRollingBack(record) && record.membership().canCancelRollback()) {
      return cancel(record, true).withRewind(rewind.failed(Rewind.CANCELLED));
    }
    VolumeRecord next = record;
    // A pending snapshot would capture the data that is being discarded.
    for (VolumeSnapshot snapshot : record.snapshots().all()) {
      if (!SnapshotChanges.isTaken(record, snapshot)) {
        next = SnapshotChanges.going(next, snapshot.number());
      }
    }
    next = rollingBack(next, safety.get());
    // The volume is partly rewound, so a cancellation would not leave it as it was.
    return RollbackJob.begun(next.withMembership(next.membership().withRollbackUnstarted(false)), 0)
        .withHistory(
            VolumeHistory.withoutPending(record)
                .with(
                    new Reversion(
                        nowMillis, safety.get().number(), record.snapshots().lastNumber())))
        .withRewind(rewind.failed(Rewind.CANCELLED));
  }

  static boolean isInUse(VolumeRecord record) {
    return isAttached(record) || record.operations().fencing().isPresent();
  }

  public static boolean isAttached(VolumeRecord record) {
    return record.share().isPresent()
        || (record.membership().inUse() && !RollbackJob.holds(record));
  }

  private static RefusedException refusal(VolumeRecord record, String reason) {
    return new RefusedException(
        Kind.WRONG_STATE, "cannot cancel the rollback of volume %s: %s", record.id(), reason);
  }
}
