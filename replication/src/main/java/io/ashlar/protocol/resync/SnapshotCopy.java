package io.ashlar.protocol.resync;

import io.ashlar.model.Snapshot;
import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.resync.DeltaCopy.StaleRange;
import io.ashlar.protocol.state.CoordinatorContext;
import io.ashlar.wire.Message.KeepSnapshots;
import java.util.List;
import java.util.function.Consumer;

/**
 * Copies one missing snapshot to a resync target (I16): makes the target's volume equal to the
 * snapshot, then has the target take it. Only mismatched extents are pulled, so the work of an
 * aborted attempt is reused. Loop thread only.
 *
 * <pre>
 * LISTING   -> COMPARING   the delta is known
 * COMPARING -> PULLING     some extents differ
 * COMPARING -> RAISING     none differs
 * PULLING   -> COMPARING   the mismatches were pulled
 * RAISING   -> KEEPING     the target has the extent versions
 * KEEPING   -> DONE        the target has the snapshot
 * </pre>
 */
final class SnapshotCopy {
  private enum State {
    LISTING,
    COMPARING,
    PULLING,
    RAISING,
    KEEPING,
    DONE
  }

  private final CoordinatorContext context;
  private final StepRequests requests;
  private final MemberLink target;
  private final List<Snapshot> upToThis;
  private final DeltaCopy copy;
  private State state = State.LISTING;

  /**
   * @param upToThis the snapshots that the target will have afterwards, oldest first
   */
  SnapshotCopy(
      CoordinatorContext context,
      ResyncThrottle throttle,
      StepRequests requests,
      Consumer<String> abort,
      MemberLink target,
      long attempt,
      List<Snapshot> upToThis,
      StaleRange stale) {
    this.context = context;
    this.requests = requests;
    this.target = target;
    this.upToThis = upToThis;
    int number = upToThis.getLast().number();
    this.copy =
        new DeltaCopy(
            context, throttle, requests, abort, target, attempt, number, stale, Long.MAX_VALUE);
  }

  Snapshot snapshot() {
    return upToThis.getLast();
  }

  /** Returns true once the target has the snapshot. */
  boolean advance() {
    switch (state) {
      case LISTING -> {
        if (copy.list()) {
          compare();
        }
      }
      case COMPARING -> {
        if (copy.compare()) {
          compared();
        }
      }
      case PULLING -> {
        if (copy.pull()) {
          compare();
        }
      }
      case RAISING -> raiseVersions();
      case KEEPING -> keep();
      case DONE -> {}
    }
    return state == State.DONE;
  }

  private void transitionTo(State next) {
    state = next;
    requests.nextStep();
  }

  private void compare() {
    copy.compareAll();
    transitionTo(State.COMPARING);
    copy.compare();
  }

  private void compared() {
    if (copy.differentExtents() == 0) {
      transitionTo(State.RAISING);
      raiseVersions();
    } else {
      copy.planPullOfDifferent();
      transitionTo(State.PULLING);
      copy.pull();
    }
  }

  private void raiseVersions() {
    if (copy.raise(snapshot().version())) {
      transitionTo(State.KEEPING);
      keep();
    }
  }

  private void keep() {
    if (!requests.isPending() && target.usable(context.epoch())) {
      requests.sendUntimed(
          target,
          new KeepSnapshots(requests.nextId(), context.epoch(), 0, upToThis),
          response -> transitionTo(State.DONE),
          refusal -> requests.settled());
    }
  }

  DeltaCopy copy() {
    return copy;
  }
}
