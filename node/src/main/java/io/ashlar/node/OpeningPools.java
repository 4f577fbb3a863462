package io.ashlar.node;

import io.ashlar.node.pool.NodeDisks;
import io.ashlar.node.pool.Opening;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Opens the pools of all classes in parallel, and hands each over as it finishes. One thread at a
 * time.
 */
final class OpeningPools {
  /** Coordinators would evict the replicas of a class that is only a little slower. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  private boolean diskQuarantined;
  private final Map<String, Opening<NodeDisks>> pending = new HashMap<>();
  private final BlockingQueue<String> finished = new LinkedBlockingQueue<>();

  void begin(String diskClass, Callable<NodeDisks> open) {
    pending.put(
        diskClass,
        Opening.begin(
            "pool-opening",
            () -> {
              try {
                return open.call();
              } finally {
                finished.add(diskClass);
              }
            }));
  }

  boolean hasNext() {
    return !pending.isEmpty();
  }

  Map.Entry<String, NodeDisks> awaitNext() throws IOException, InterruptedException {
    String diskClass = finished.take();
    return Map.entry(diskClass, pending.remove(diskClass).result());
  }

  /** Waits for one pool that has disks, and briefly for the others. */
  Map<String, NodeDisks> awaitFirst() throws IOException, InterruptedException {
    Map<String, NodeDisks> pools = new TreeMap<>();
    while (hasNext()) {
      String diskClass =
          anyWorks(pools)
              ? finished.poll(GRACE.toMillis(), TimeUnit.MILLISECONDS)
              : finished.take();
      if (diskClass == null) {
        break;
      }
      pools.put(diskClass, pending.remove(diskClass).result());
    }
    // As with one class, a node that can open none of its disks has probably lost a mount.
    Optional<IOException> refusal =
        pools.values().stream().flatMap(it -> it.refusal().stream()).findFirst();
    if (refusal.isPresent() && !anyWorks(pools) && !diskQuarantined) {
      throw refusal.get();
    }
    return pools;
  }

  /** That explains a node without a working pool, which then serves from other nodes' replicas. */
  void noteQuarantinedDisk() {
    diskQuarantined = true;
  }

  private static boolean anyWorks(Map<String, NodeDisks> pools) {
    return pools.values().stream().anyMatch(it -> it.refusal().isEmpty() && !it.isComputeOnly());
  }
}
