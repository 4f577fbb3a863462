package io.ashlar.store.pool;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Assigns each new shard to the disk with the fewest shards per free byte. With thin provisioning,
 * current usage alone predicts little. Loop thread only.
 */
final class ShardAllocator {
  private final Map<PoolDisk, Long> shards = new LinkedHashMap<>();

  ShardAllocator(List<PoolDisk> candidates) {
    candidates.forEach(disk -> shards.put(disk, 0L));
  }

  /** Counts existing shards. */
  void addExisting(PoolDisk disk, int more) {
    shards.computeIfPresent(disk, (same, count) -> count + more);
  }

  /** The disk for the next shard; empty without candidates. */
  Optional<PoolDisk> next() {
    PoolDisk best = null;
    for (PoolDisk disk : shards.keySet()) {
      best = best == null || weight(disk) < weight(best) ? disk : best;
    }
    if (best != null) {
      shards.merge(best, 1L, Long::sum);
    }
    return Optional.ofNullable(best);
  }

  /** A full disk is chosen last. */
  private double weight(PoolDisk disk) {
    double capacity = disk.capacityBytes();
    double free = Math.max(1, disk.space().freeBytes());
    return (shards.get(disk) + 1) / capacity * (capacity / free);
  }
}
