package io.ashlar.controller.sim;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The leader's cost in a simulated cluster, idle and after losing a zone: {@code NODES...}, with
 * 100 volumes for each node. Name the largest size first, so that the JVM's warm-up does not
 * flatter the ratios. The method is in docs/internals/scale.md.
 */
public final class ControllerBenchmark {
  /** Includes one reload of the caches. */
  private static final Duration IDLE = Duration.ofMinutes(10);

  /** A fifth of the default, to shorten the run. The cost of waiting is reported as a rate. */
  private static final Duration GRACE = Duration.ofMinutes(2);

  /** The last part of the grace period, when the pods have failed over. */
  private static final Duration WAITING = Duration.ofSeconds(30);

  /** From the end of the grace period; includes the end of the rebuilds. */
  private static final Duration REBUILD = Duration.ofSeconds(40);

  private static final Duration SETTLE = Duration.ofSeconds(15);
  private static final double TARGET_PER_SIZE = 1.2;

  private record Cost(double cpuSeconds, long heapBytes, long reads, long listed, long writes) {}

  private record Result(int nodes, Cost idle, Cost zoneLoss) {}

  private final int nodes;
  private final LargeCluster cluster;

  private ControllerBenchmark(int nodes) {
    this.nodes = nodes;
    cluster = new LargeCluster(nodes);
    cluster.world.controllers.replaceGrace = GRACE;
  }

  public static void main(String[] args) {
    ClusterSimMain.captureLog(false);
    List<Result> results = new ArrayList<>();
    for (String nodes : args) {
      results.add(new ControllerBenchmark(Integer.parseInt(nodes)).run());
    }
    if (results.size() > 1) {
      Result large = results.getFirst();
      Result small = results.getLast();
      double size = (double) large.nodes / small.nodes;
      compare("idle", size, small.idle, large.idle);
      compare("zone loss", size, small.zoneLoss, large.zoneLoss);
    }
  }

  private Result run() {
    cluster.run(SETTLE);
    Cost idle = measure("idle", this::idle);
    cluster.world.controllers.startAll();
    cluster.run(SETTLE);
    return new Result(nodes, idle, measure("zone loss", this::loseZone));
  }

  private void idle() {
    long changes = cluster.world.store.changes;
    cluster.run(IDLE);
    Violation.require(cluster.world.store.changes == changes, "the cluster was not idle");
  }

  private void loseZone() {
    cluster.loseZone();
    long lost = cluster.missingReplicas();
    cluster.run(GRACE.minus(WAITING));
    long before = cluster.meter.totalNanos();
    cluster.run(WAITING);
    System.out.printf(
        "  waiting out the grace period: %.1f%% of a core%n",
        100.0 * (cluster.meter.totalNanos() - before) / WAITING.toNanos());
    cluster.run(REBUILD);
    long created = cluster.world.counters.getOrDefault("replicas_created", 0L);
    System.out.printf("  %d replicas lost, %d rebuilt%n", lost, created);
  }

  /** Ends the controller: its heap is what that frees. */
  private Cost measure(String phase, Runnable work) {
    SimStore store = cluster.world.store;
    requireHealthy();
    store.reads = 0;
    store.listedEntries = 0;
    store.writes = 0;
    cluster.meter.take();
    work.run();
    Map<String, Long> nanos = cluster.meter.take();
    requireHealthy();
    long withController = liveHeapBytes();
    cluster.discardController();
    long model = liveHeapBytes();
    Cost cost =
        new Cost(
            nanos.values().stream().mapToLong(it -> it).sum() / 1e9,
            withController - model,
            store.reads,
            store.listedEntries,
            store.writes);
    System.out.printf(
        "%d nodes, %d volumes, %s: CPU %.2f s, heap %d MiB (model %d MiB), %d reads, %d listed"
            + " records, %d writes%n  %s%n",
        nodes,
        nodes * LargeCluster.VOLUMES_PER_NODE,
        phase,
        cost.cpuSeconds,
        cost.heapBytes >> 20,
        model >> 20,
        cost.reads,
        cost.listed,
        cost.writes,
        costliest(nanos));
    return cost;
  }

  private void requireHealthy() {
    long missing = cluster.missingReplicas();
    Violation.require(missing == 0, "%d replicas are missing", missing);
    Violation.require(cluster.arePodsRunning(), "some pods do not run");
  }

  private static String costliest(Map<String, Long> nanos) {
    return nanos.entrySet().stream()
        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
        .limit(14)
        .map(it -> "%s %.2f".formatted(it.getKey(), it.getValue() / 1e9))
        .collect(Collectors.joining(", "));
  }

  private static long liveHeapBytes() {
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  /** CPU time depends on the machine and its load, so only the other figures can fail the run. */
  private static void compare(String phase, double size, Cost small, Cost large) {
    double heap = (double) large.heapBytes / small.heapBytes;
    double store = (double) operations(large) / operations(small);
    double target = TARGET_PER_SIZE * size;
    System.out.printf(
        "%s, %.1f times the size (target %.1f): CPU %.1f, heap %.1f, store %.1f times%n",
        phase, size, target, large.cpuSeconds / small.cpuSeconds, heap, store);
    Violation.require(heap <= target && store <= target, "%s: the cost outgrows the size", phase);
  }

  private static long operations(Cost cost) {
    return cost.reads + cost.listed + cost.writes;
  }
}
