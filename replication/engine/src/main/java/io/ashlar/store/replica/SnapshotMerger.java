package io.ashlar.store.replica;

import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.format.SnapshotStep;
import io.ashlar.store.replica.SnapshotChain.Layer;
import java.util.LinkedHashSet;

/**
 * Merges deleted snapshots, one at a time: blocks that an older snapshot needs move to its map, and
 * the rest are freed. Invariant: each phase is durable before the next starts, so a merge resumes
 * after a crash. Loop thread only.
 */
public final class SnapshotMerger {
  private record Task(OpenReplica replica, Layer kept) {}

  private final LinkedHashSet<Task> queue = new LinkedHashSet<>();
  private boolean busy;
  private boolean stopped;

  public void stop() {
    stopped = true;
    queue.clear();
  }

  /** Queues the replica's deleted snapshots. */
  public void enqueueDeleted(OpenReplica replica) {
    for (Layer kept : replica.content().snapshots().all()) {
      if (kept.merging()) {
        queue.add(new Task(replica, kept)); // ignores duplicates
      }
    }
    advance();
  }

  private void advance() {
    while (!stopped && !busy && !queue.isEmpty()) {
      if (isFinished(queue.getFirst())) {
        queue.removeFirst();
      } else {
        busy = true;
        begin(queue.getFirst());
      }
    }
  }

  private static boolean isFinished(Task task) {
    Layer there = task.replica.content().snapshots().get(task.kept.snapshot.number());
    return task.replica.isDropped() || there != task.kept;
  }

  /**
   * A power loss can drop an entry and keep later ones, so the deletion must be durable before any
   * block is removed.
   */
  private void begin(Task task) {
    task.replica.sync(result -> {
      if (!stopped && result == Result.OK) {
        merge(task);
      }
    });
  }

  private void merge(Task task) {
    if (task.replica.content().snapshots().hasOlder(task.kept.snapshot.number())) {
      task.replica.merge(task.kept.map, result -> merged(task, result));
    } else {
      end(task, Result.OK);
    }
  }

  /** Older snapshots must hold their blocks durably before the rest is freed. */
  private void merged(Task task, Result result) {
    if (!stopped && result == Result.OK) {
      task.replica.sync(synced -> end(task, synced));
    }
  }

  private void end(Task task, Result result) {
    if (!stopped && result == Result.OK) {
      task.replica.appendSnapshot(
          task.kept.snapshot,
          SnapshotStep.MERGED,
          gone -> {
            busy = false;
            advance();
          });
    }
  }
}
