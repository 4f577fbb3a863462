package io.ashlar.controller.status.health;

import io.ashlar.controller.directory.NodeDirectory;
import io.ashlar.controller.directory.NodeStatus;
import io.ashlar.controller.placement.PoolUsage;
import io.ashlar.controller.placement.space.PoolId;
import io.ashlar.controller.platform.orchestrator.Events;
import io.ashlar.controller.state.PoolState;
import io.ashlar.env.Clock;
import io.ashlar.model.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Raises node events as a pool fills, and when it has space again. One thread of the leader. */
public final class PoolWarnings {
  /** Kubernetes events expire after an hour. */
  private static final Duration REMINDER_INTERVAL = Duration.ofMinutes(30);

  private final NodeDirectory nodes;
  private final Events events;
  private final Clock clock;
  private final Map<PoolId, Warning> warned = new HashMap<>();

  private record Warning(boolean full, long atNanos) {}

  public PoolWarnings(NodeDirectory nodes, Events events, Clock clock) {
    this.nodes = nodes;
    this.events = events;
    this.clock = clock;
  }

  public void step() {
    warned.keySet().removeIf(id -> nodes.find(id.node()).isEmpty());
    for (NodeStatus node : nodes.all()) {
      node.record().pools().stream()
          .filter(pool -> node.reachable() && !pool.failed() && pool.totalBytes() > 0)
          .forEach(pool -> check(node.id(), pool));
    }
  }

  private void check(NodeId node, PoolState pool) {
    boolean full = PoolUsage.ALMOST_FULL.isReached(pool, 0);
    PoolId id = new PoolId(node, pool.name());
    Warning last = warned.get(id);
    boolean due =
        last == null
            || (full && !last.full())
            || clock.nanos() - last.atNanos() > REMINDER_INTERVAL.toNanos();
    if (PoolUsage.FILLING.isReached(pool, 0) && due) {
      warned.put(id, new Warning(full, clock.nanos()));
      events.node(
          node,
          Events.warning(
              full ? "PoolFull" : "PoolFilling",
              "%s Writes wait when it is full. Enlarge the pool, add a disk or a node, or delete"
                  + " volumes or snapshots.",
              describe(node, pool)));
    } else if (!PoolUsage.HIGH.isReached(pool, 0) && warned.remove(id) != null) {
      events.node(node, Events.normal("PoolHasSpace", "%s", describe(node, pool)));
    }
  }

  private static String describe(NodeId node, PoolState pool) {
    return "The pool of node %s is %d%% full, with %d MiB free."
        .formatted(
            new PoolId(node, pool.name()),
            100 - pool.freeBytes() * 100 / pool.totalBytes(),
            pool.freeBytes() >> 20);
  }
}
