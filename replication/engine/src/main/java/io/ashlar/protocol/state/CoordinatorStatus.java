package io.ashlar.protocol.state;

import static io.ashlar.model.Invariants.check;

import io.ashlar.model.VolumeId;
import io.ashlar.protocol.CoordinatorEffects;
import io.ashlar.protocol.CoordinatorState;

/**
 * The lifecycle state of a coordinator and the time of its current input. Only the transitions in
 * {@link CoordinatorState} are possible. Loop thread only.
 */
public final class CoordinatorStatus {

  private final VolumeId volume;
  private final CoordinatorEffects effects;
  private final RecordClient record;
  private CoordinatorState state = CoordinatorState.OPENING;
  private long now;
  private boolean passRequested;
  private boolean hasServed;
  private String waitingFor = "";

  public CoordinatorStatus(VolumeId volume, CoordinatorEffects effects, RecordClient record) {
    this.volume = volume;
    this.effects = effects;
    this.record = record;
  }

  public CoordinatorState state() {
    return state;
  }

  public void transitionTo(CoordinatorState next, String reason) {
    check(state.canBecome(next), "%s: illegal transition from %s to %s", volume, state, next);
    effects.log(
        volume,
        String.format(
            "event=coordinator from=%s to=%s epoch=%s reason=\"%s\"",
            state, next, record.current() == null ? 0 : record.membership().epoch(), reason));
    state = next;
    passRequested = true;
  }

  public boolean isEnded() {
    return state == CoordinatorState.CLOSED || state == CoordinatorState.FENCED;
  }

  public long now() {
    return now;
  }

  public void setNow(long time) {
    now = time;
  }

  /** Requests another pass of the state machine, because a step may have become due. */
  public void requestPass() {
    passRequested = true;
  }

  public void beginPass() {
    passRequested = false;
  }

  public boolean isPassRequested() {
    return passRequested;
  }

  /** What blocks progress, for operators; "" if nothing does. */
  public String waitingFor() {
    return waitingFor;
  }

  public void waitFor(String what) {
    waitingFor = what;
  }

  /** Whether the takeover has completed. */
  public boolean hasServed() {
    return hasServed;
  }

  public void markServed() {
    hasServed = true;
  }

  public void log(String event) {
    effects.log(volume, event);
  }
}
