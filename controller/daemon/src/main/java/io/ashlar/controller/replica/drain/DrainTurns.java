package io.ashlar.controller.replica.drain;

import io.ashlar.env.Clock;
import io.ashlar.model.NodeId;
import java.time.Duration;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides which cordoned node may rely on the others, and has its replicas moved. A node pool may
 * cordon all of its nodes and then drain them in any order, so the turn follows the evictions. Not
 * thread-safe.
 */
final class DrainTurns {

  /** A node that copies nothing keeps the turn for this long, also after its guard is gone. */
  static final Duration IDLE_MAX = Duration.ofMinutes(2);

  private final Clock clock;

  private Optional<NodeId> turn = Optional.empty();
  private long busyAtNanos;

  DrainTurns(Clock clock) {
    this.clock = clock;
  }

  /**
   * Passes the turn on if its node cannot use it.
   *
   * @param waiting the nodes whose drain needs the turn
   * @param released the cordoned nodes that no guard holds any more
   * @param blocked whether a node could not be drained even at its turn
   * @param copying whether a volume of a node is being resynced
   */
  Optional<NodeId> next(
      NavigableSet<NodeId> waiting,
      Set<NodeId> released,
      Predicate<NodeId> blocked,
      Predicate<NodeId> copying) {
    turn = turn.filter(node -> waiting.contains(node) || released.contains(node));
    if (turn.filter(waiting::contains).filter(copying).isPresent()) {
      busyAtNanos = clock.nanos();
      return turn;
    }
    boolean idle = clock.nanos() - busyAtNanos >= IDLE_MAX.toNanos();
    if (turn.isEmpty() || idle || turn.filter(waiting::contains).filter(blocked).isPresent()) {
      Optional<NodeId> following = inRotation(waiting).filter(blocked.negate()).findFirst();
      // A blocked node still moves what fits, but the others must not add to that.
      Optional<NodeId> chosen =
          following.or(() -> turn.filter(waiting::contains)).or(() -> waiting.stream().findFirst());
      if (!chosen.equals(turn)) {
        turn = chosen;
        busyAtNanos = clock.nanos();
      }
    }
    return turn;
  }

  private Stream<NodeId> inRotation(NavigableSet<NodeId> nodes) {
    return turn.map(now ->
            Stream.concat(nodes.tailSet(now, false).stream(), nodes.headSet(now, false).stream()))
        .orElseGet(nodes::stream);
  }
}
