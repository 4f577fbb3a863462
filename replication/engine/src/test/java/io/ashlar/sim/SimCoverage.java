package io.ashlar.sim;

import io.ashlar.block.BlockRequest;
import io.ashlar.protocol.CoordinatorState;
import io.ashlar.protocol.machine.ReplicaMachine;
import io.ashlar.runtime.VolumeCoordinator;
import io.ashlar.wire.Message;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * How often which event met a machine in which state: requests and the answers of other nodes'
 * replicas for coordinators, questions from other nodes for replicas. What never happened is there
 * too, and docs/internals/simulation.md says why it cannot.
 */
final class SimCoverage {
  /** A replica's condition, from its point of view. */
  private enum Condition {
    /** It finds out what it is. */
    STARTING,
    /** It has no place in the volume yet, or not any more. */
    INCOMPLETE,
    /** It has lost power, and may lack what it had acknowledged. */
    UNCLEAN,
    CLEAN
  }

  private final Map<String, Map<Object, Long>> coordinators = new TreeMap<>();
  private final Map<String, Map<Object, Long>> replicas = new TreeMap<>();

  void requested(VolumeCoordinator coordinator, BlockRequest.Kind kind) {
    count(coordinators, kind.name().toLowerCase(Locale.ROOT), coordinator.state());
  }

  /** A coordinator has got an answer. */
  void answered(SimNode node, Message message) {
    node.coordinator().ifPresent(it -> count(coordinators, name(message), it.state()));
  }

  /** A replica is asked. */
  void asked(SimNode node, Message message) {
    node.replicas()
        .replica(SimCluster.VOLUME)
        .ifPresent(it -> count(replicas, name(message), condition(it)));
  }

  private static Condition condition(ReplicaMachine replica) {
    if (!replica.ready()) {
      return Condition.STARTING;
    } else if (!replica.whole()) {
      return Condition.INCOMPLETE;
    }
    return replica.clean() ? Condition.CLEAN : Condition.UNCLEAN;
  }

  private static String name(Message message) {
    return message.getClass().getSimpleName();
  }

  private static void count(Map<String, Map<Object, Long>> table, String event, Object state) {
    table.computeIfAbsent(event, any -> new HashMap<>()).merge(state, 1L, Long::sum);
  }

  void add(SimCoverage other) {
    add(coordinators, other.coordinators);
    add(replicas, other.replicas);
  }

  private static void add(
      Map<String, Map<Object, Long>> table, Map<String, Map<Object, Long>> other) {
    other.forEach((event, times) -> {
      Map<Object, Long> sum = table.computeIfAbsent(event, any -> new HashMap<>());
      times.forEach((state, count) -> sum.merge(state, count, Long::sum));
    });
  }

  @Override
  public String toString() {
    return text("coordinator", List.of(CoordinatorState.values()), coordinators)
        + text("replica", List.of(Condition.values()), replicas);
  }

  private static String text(String machine, List<?> states, Map<String, Map<Object, Long>> table) {
    StringBuilder text = new StringBuilder("%-14s".formatted(machine));
    states.forEach(state -> text.append(" %13s".formatted(state)));
    table.forEach((event, times) -> {
      text.append("\n%-14s".formatted(event));
      for (Object state : states) {
        Long count = times.get(state);
        text.append(" %13s".formatted(count == null ? "-" : count));
      }
    });
    return text.append('\n').toString();
  }
}
