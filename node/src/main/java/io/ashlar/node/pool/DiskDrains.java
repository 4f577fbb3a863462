package io.ashlar.node.pool;

import io.ashlar.env.Timers;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.pool.DiskPool;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs at most one drain per disk, and retries those that stall. Loop thread only. */
final class DiskDrains {
  private static final Logger LOG = LoggerFactory.getLogger(DiskDrains.class);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final DiskPool pool;
  private final Timers timers;

  /** Why each running drain is stalled; an empty string if it is not. */
  private final Map<Long, String> underWay = new HashMap<>();

  private final Set<Long> watched = new HashSet<>();

  DiskDrains(DiskPool pool, Timers timers) {
    this.pool = pool;
    this.timers = timers;
  }

  /** Idempotent. */
  void begin(long id) {
    if (underWay.putIfAbsent(id, "") == null) {
      run(id);
    } else {
      pool.drains(id);
    }
  }

  private void run(long id) {
    pool.drain(id, result -> ended(id, result));
  }

  private void ended(long id, Result result) {
    if (!pool.isDraining(id) || result == Result.GONE) {
      underWay.remove(id); // cancelled, or the disk has failed
      return;
    }
    if (result == Result.OK) {
      underWay.remove(id);
      LOG.info("event=disk_drained disk={}", NodeDisk.name(id));
      watch(id);
      return;
    }
    underWay.put(
        id,
        result == Result.NO_SPACE
            ? "the other disks lack the free space: grow or add a disk"
            : "a shard could not be moved; retrying");
    timers.after(RETRY_NANOS, () -> retry(id));
  }

  /** A drained disk gets shards again while its pool has no other, as after that one's failure. */
  private void watch(long id) {
    if (watched.add(id)) {
      timers.after(RETRY_NANOS, () -> recheck(id));
    }
  }

  private void recheck(long id) {
    watched.remove(id);
    if (!pool.isDraining(id)) {
      return;
    }
    if (pool.isNeeded(id)) {
      begin(id);
    } else {
      watch(id);
    }
  }

  private void retry(long id) {
    if (pool.isDraining(id)) {
      run(id);
    } else {
      underWay.remove(id);
    }
  }

  /** A shard move in progress still completes. */
  void cancel(long id) {
    pool.stays(id);
  }

  void forget(long id) {
    underWay.remove(id);
  }

  /** Why the drain is stalled, or an empty string. */
  String stallReason(long id) {
    return underWay.getOrDefault(id, "");
  }
}
