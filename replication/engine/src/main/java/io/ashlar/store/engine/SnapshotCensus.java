package io.ashlar.store.engine;

import io.ashlar.env.Timers;
import io.ashlar.model.Blocks;
import io.ashlar.model.Version;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.map.MapCache;
import io.ashlar.store.map.NodeWord;
import io.ashlar.store.replica.OpenReplica;
import io.ashlar.store.replica.SnapshotChain;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.TreeMap;

/**
 * Measures the space that only one snapshot holds. Block maps keep that count current, so a map is
 * scanned only after a restart or when the preceding snapshot is deleted, and only on demand. One
 * per disk; loop thread only.
 */
final class SnapshotCensus {
  /** Limits the scan to 1,600 index page reads a second. */
  private static final int EXTENTS_AT_ONCE = 16;

  private static final long PAUSE_NANOS = 10_000_000;

  private record Task(OpenReplica replica, SnapshotChain.Layer layer) {
    long nextExtent() {
      SnapshotChain chain = replica.content().snapshots();
      return replica.isDeleted() || layer.merging() || chain.exclusiveUnits(layer).isPresent()
          ? -1
          : layer.map.count().nextUncounted(chain.sharedUpTo(layer));
    }
  }

  private final MapCache cache;
  private final Timers timers;
  private final EngineStatus status;
  private final LinkedHashSet<Task> queue = new LinkedHashSet<>();
  private boolean busy;

  SnapshotCensus(MapCache cache, Timers timers, EngineStatus status) {
    this.cache = cache;
    this.timers = timers;
    this.status = status;
  }

  /** See {@link ReplicaStore#reclaimableBytes}. */
  Map<Integer, Long> reclaimableBytes(OpenReplica replica) {
    SnapshotChain chain = replica.content().snapshots();
    Map<Integer, Long> bytes = new TreeMap<>();
    for (SnapshotChain.Layer layer : chain.all()) {
      if (!layer.merging()) {
        chain
            .exclusiveUnits(layer)
            .ifPresentOrElse(
                units -> bytes.put(layer.snapshot.number(), units * NodeWord.UNIT_BYTES),
                () -> queue.add(new Task(replica, layer)));
      }
    }
    if (!busy && !queue.isEmpty()) {
      busy = true;
      pause();
    }
    return bytes;
  }

  private void pause() {
    timers.after(PAUSE_NANOS, () -> scan(EXTENTS_AT_ONCE));
  }

  private void scan(int extentsLeft) {
    if (!status.isRunning()) {
      return;
    }
    while (!queue.isEmpty() && queue.getFirst().nextExtent() < 0) {
      queue.removeFirst();
    }
    if (queue.isEmpty()) {
      busy = false;
    } else if (extentsLeft == 0) {
      pause();
    } else {
      count(queue.getFirst(), () -> scan(extentsLeft - 1));
    }
  }

  private void count(Task task, Runnable then) {
    long extent = task.nextExtent();
    long first = extent * Blocks.EXTENT_BLOCKS;
    cache.hold(
        task.layer.map,
        first,
        first + 1,
        MapCache.Need.READ,
        Version.NONE,
        hold -> {
          if (hold != null) { // otherwise the disk has failed
            task.layer.map.count().countExtent(extent);
            hold.release();
            then.run();
          }
        });
  }
}
