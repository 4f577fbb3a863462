package io.ashlar.controller.sim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs rounds and checks each one. A round lasts a second while anything happens, and ever longer
 * while nothing does, which is how months fit into a second of CPU time.
 */
final class Timeline {
  private static final Logger log = LoggerFactory.getLogger(Timeline.class);
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration STRIDE_MAX = Duration.ofDays(4);
  private static final int ROUNDS_MAX = 10_000;
  private static final int UNREST_ROUNDS_MAX = 2000;

  /** Longer than every grace period, backoff and rebalancing delay. */
  private static final Duration CALM = Duration.ofHours(2);

  private final World world;
  private final List<World> worlds;
  private final Runnable checks;
  private Duration stride = SECOND;
  private long rounds;
  private long busyAtNanos;

  Timeline(World world, Runnable checks) {
    this(List.of(world), checks);
  }

  /** The clusters advance together, and the first has the counters. */
  Timeline(List<World> worlds, Runnable checks) {
    this.worlds = new ArrayList<>(worlds);
    this.world = worlds.getFirst();
    this.checks = checks;
  }

  void add(World other) {
    worlds.add(other);
  }

  void remove(World other) {
    worlds.remove(other);
  }

  /** Something is about to change from outside. */
  void note(String what, Object subject) {
    log.info("=== {} {}", what, subject);
    world.count(what);
    stride = SECOND;
    busyAtNanos = world.loop.now();
  }

  void run(Duration time) {
    runUntil(time, () -> false);
  }

  /** Whether the condition came to hold in that time. */
  boolean runUntil(Duration limit, BooleanSupplier condition) {
    long startNanos = world.loop.now();
    while (!condition.getAsBoolean()) {
      Duration left = limit.minus(world.loop.since(startNanos));
      if (!left.isPositive()) {
        return false;
      }
      round(left.compareTo(stride) < 0 ? left : stride);
    }
    return true;
  }

  void runUntilCalm() {
    long startNanos = world.loop.now();
    for (long first = rounds;
        world.loop.since(Math.max(startNanos, busyAtNanos)).compareTo(CALM) < 0; ) {
      if (rounds - first > UNREST_ROUNDS_MAX) {
        throw new Violation(
            "the cluster does not come to rest: %s %s", world.counters, world.nodes.values());
      }
      round(Collections.min(List.of(stride, CALM.dividedBy(2))));
    }
  }

  private void round(Duration length) {
    long before = activity();
    worlds.forEach(it -> it.round(length));
    checks.run();
    world.count("rounds");
    Violation.require(++rounds < ROUNDS_MAX, "the cluster is busy for ever: %s", world.counters);
    if (activity() != before) {
      busyAtNanos = world.loop.now();
      stride = SECOND;
    } else {
      stride = Collections.min(List.of(stride.multipliedBy(4), STRIDE_MAX));
    }
  }

  private long activity() {
    return worlds.stream().mapToLong(it -> it.store.changes + it.activity).sum();
  }
}
