package io.ashlar.protocol.resync;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/** The steps of a resync, on the coordinator's side. */
public enum ResyncState {
  /** Recording the target as SYNCING. */
  MARKING,
  /** The target promises the epoch. */
  SEALING,
  /** The target persists the attempt and reports its base version. */
  BEGINNING,
  /** The target copies its missing snapshots, oldest first. */
  SNAPSHOTS,
  /** The target is in the live stream; older writes are still in flight to other members. */
  SETTLING,
  /** Collecting the extents that may differ. */
  LISTING,
  /** The target pulls them. */
  PULLING,
  /** Comparing digests while writes continue, until few extents are unverified. */
  CHECKING,
  /** New writes are paused; those in flight reach all members and the target. */
  DRAINING,
  /** Comparing the remaining extents. */
  COMPARING,
  /** The target syncs and stores the drained version. */
  PREPARING,
  /** The compare-and-set into the in-sync set, and the sealing of the new view. */
  SWAPPING,
  /** Joined. */
  DONE,
  /** Aborted; a later attempt continues. */
  ABORTED,
  /**
   * From feature level 4, the one step between SETTLING and DRAINING. It includes the snapshots.
   */
  SWEEPING;

  private static final Map<ResyncState, Set<ResyncState>> NEXT =
      new EnumMap<>(
          Map.ofEntries(
              Map.entry(MARKING, EnumSet.of(SEALING, ABORTED)),
              Map.entry(SEALING, EnumSet.of(BEGINNING, ABORTED)),
              Map.entry(BEGINNING, EnumSet.of(SNAPSHOTS, ABORTED)),
              Map.entry(SNAPSHOTS, EnumSet.of(SETTLING, ABORTED)),
              Map.entry(SETTLING, EnumSet.of(SNAPSHOTS, LISTING, SWEEPING, ABORTED)),
              Map.entry(SWEEPING, EnumSet.of(DRAINING, ABORTED)),
              Map.entry(LISTING, EnumSet.of(SNAPSHOTS, PULLING, ABORTED)),
              Map.entry(PULLING, EnumSet.of(SNAPSHOTS, CHECKING, ABORTED)),
              Map.entry(CHECKING, EnumSet.of(SNAPSHOTS, DRAINING, ABORTED)),
              Map.entry(DRAINING, EnumSet.of(COMPARING, PREPARING, ABORTED)),
              Map.entry(COMPARING, EnumSet.of(PULLING, PREPARING, ABORTED)),
              Map.entry(PREPARING, EnumSet.of(SWAPPING, ABORTED)),
              Map.entry(SWAPPING, EnumSet.of(DONE, ABORTED)),
              Map.entry(DONE, EnumSet.noneOf(ResyncState.class)),
              Map.entry(ABORTED, EnumSet.noneOf(ResyncState.class))));

  boolean canBecome(ResyncState next) {
    return NEXT.get(this).contains(next);
  }
}
