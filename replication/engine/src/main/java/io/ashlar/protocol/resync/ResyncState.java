package io.ashlar.protocol.resync;

/** The steps of a resync, on the coordinator's side. */
public enum ResyncState {
  /** Recording the target as SYNCING. */
  MARKING,
  /** The target promises the epoch. */
  SEALING,
  /** The target persists the attempt and reports its base version. */
  BEGINNING,
  /** The target has begun, and enters the live stream at the next pass. */
  BEGUN,
  /** The target is in the live stream; older writes are still in flight to other members. */
  SETTLING,
  /** The target copies and verifies what differs, in the volume and its snapshots. */
  SWEEPING,
  /** New writes are paused; those in flight reach all members and the target. */
  DRAINING,

  /** The target syncs and stores the drained version. */
  PREPARING,
  /** The compare-and-set into the in-sync set, and the sealing of the new view. */
  SWAPPING,
  /** Joined. */
  DONE,
  /** Aborted; a later attempt continues. */
  ABORTED;

  /** The steps follow in order, and any of them can be aborted. */
  boolean canBecome(ResyncState next) {
    return switch (this) {
      case MARKING -> next == SEALING || next == ABORTED;
      case SEALING -> next == BEGINNING || next == ABORTED;
      case BEGINNING -> next == BEGUN || next == ABORTED;
      case BEGUN -> next == SETTLING || next == ABORTED;
      case SETTLING -> next == SWEEPING || next == ABORTED;
      case SWEEPING -> next == DRAINING || next == ABORTED;
      case DRAINING -> next == PREPARING || next == ABORTED;
      case PREPARING -> next == SWAPPING || next == ABORTED;
      case SWAPPING -> next == DONE || next == ABORTED;
      case DONE, ABORTED -> false;
    };
  }
}
