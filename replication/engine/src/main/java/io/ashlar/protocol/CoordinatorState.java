package io.ashlar.protocol;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/** Lifecycle of a coordinator instance; see docs/internals/replication.md. */
public enum CoordinatorState {
  /** Registering in the record under a new epoch. */
  OPENING,
  /** Collecting every in-sync member's promise and tail. */
  SEALING,
  /** Making the members equal on the union of their tails. */
  CONVERGING,
  SERVING,
  /** Changing the in-sync set or the epoch, then sealing the new view. */
  RECONFIGURING,
  /** Draining, flushing, releasing leases and deregistering. */
  CLOSING,
  /** Superseded or stopping: no request succeeds any more. */
  FENCED,
  CLOSED;

  private static final Map<CoordinatorState, Set<CoordinatorState>> NEXT =
      new EnumMap<>(
          Map.of(
              OPENING, EnumSet.of(SEALING, FENCED, CLOSED),
              SEALING, EnumSet.of(CONVERGING, RECONFIGURING, FENCED, CLOSED),
              CONVERGING, EnumSet.of(SERVING, SEALING, RECONFIGURING, FENCED, CLOSED),
              SERVING, EnumSet.of(RECONFIGURING, CLOSING, FENCED),
              RECONFIGURING, EnumSet.of(SERVING, SEALING, CLOSING, FENCED, CLOSED),
              CLOSING, EnumSet.of(RECONFIGURING, FENCED, CLOSED),
              FENCED, EnumSet.of(CLOSED),
              CLOSED, EnumSet.noneOf(CoordinatorState.class)));

  public boolean canBecome(CoordinatorState next) {
    return NEXT.get(this).contains(next);
  }
}
