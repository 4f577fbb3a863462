package io.ashlar.controller.directory.health;

import io.ashlar.env.Clock;
import io.ashlar.model.NodeId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Finds the node daemons that keep restarting, from their registrations. Thread-safe. */
public final class NodeRestarts {
  public static final Duration WINDOW = Duration.ofMinutes(10);

  /** More than a quarantine takes, or an upgrade with its rollback. */
  private static final int RESTARTS_MIN = 3;

  private static final int COUNTED_MAX = 1_000;

  /** A daemon that has run for this long has recovered. */
  private static final Duration STABLE = Duration.ofMinutes(1);

  private final Clock clock;
  private final Map<NodeId, Deque<Long>> restartNanos = new HashMap<>();

  NodeRestarts(Clock clock) {
    this.clock = clock;
  }

  /** Another process of the node has registered. */
  synchronized void restarted(NodeId node) {
    Deque<Long> times = restartNanos.computeIfAbsent(node, _ -> new ArrayDeque<>());
    times.add(clock.nanos());
    while (times.size() > COUNTED_MAX || isOlder(times.getFirst(), WINDOW)) {
      times.removeFirst();
    }
  }

  synchronized void forget(NodeId node) {
    restartNanos.remove(node);
  }

  /** With their restarts in the window that ends at the last one. */
  public synchronized SortedMap<NodeId, Integer> restarting() {
    SortedMap<NodeId, Integer> found = new TreeMap<>();
    for (NodeId node : restartNanos.keySet()) {
      if (isRestarting(node)) {
        found.put(node, restartNanos.get(node).size());
      }
    }
    return found;
  }

  public synchronized boolean isRestarting(NodeId node) {
    Deque<Long> times = restartNanos.get(node);
    return times != null && times.size() >= RESTARTS_MIN && !isOlder(times.getLast(), STABLE);
  }

  private boolean isOlder(long nanos, Duration age) {
    return clock.nanos() - nanos > age.toNanos();
  }
}
