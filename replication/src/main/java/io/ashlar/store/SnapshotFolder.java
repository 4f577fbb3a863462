package io.ashlar.store;

import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.Snapshots.Kept;
import java.util.LinkedHashSet;

/**
 * Merges deleted snapshots, one at a time: blocks that an older snapshot needs move to its map, and
 * the rest are freed. Invariant: each phase is durable before the next starts, so a merge resumes
 * after a crash. Loop thread only.
 */
final class SnapshotFolder {
  private record Task(OpenReplica replica, Kept kept) {}

  private final LinkedHashSet<Task> queue = new LinkedHashSet<>();
  private boolean busy;
  private boolean stopped;

  void stop() {
    stopped = true;
    queue.clear();
  }

  /** Queues the replica's deleted snapshots. */
  void look(OpenReplica replica) {
    for (Kept kept : replica.content().snapshots().all()) {
      if (kept.folding()) {
        queue.add(new Task(replica, kept)); // ignores duplicates
      }
    }
    advance();
  }

  private void advance() {
    while (!stopped && !busy && !queue.isEmpty()) {
      if (isOver(queue.getFirst())) {
        queue.removeFirst();
      } else {
        busy = true;
        begin(queue.getFirst());
      }
    }
  }

  private static boolean isOver(Task task) {
    Kept there = task.replica.content().snapshots().get(task.kept.snapshot.number());
    return task.replica.isDropped() || there != task.kept;
  }

  /**
   * A power loss can drop an entry and keep later ones, so the deletion must be durable before any
   * block is removed.
   */
  private void begin(Task task) {
    task.replica.sync(
        result -> {
          if (!stopped && result == Result.OK) {
            fold(task);
          }
        });
  }

  private void fold(Task task) {
    if (task.replica.content().snapshots().hasOlder(task.kept.snapshot.number())) {
      task.replica.fold(task.kept.map, result -> folded(task, result));
    } else {
      end(task, Result.OK);
    }
  }

  /** Older snapshots must hold their blocks durably before the rest is freed. */
  private void folded(Task task, Result result) {
    if (!stopped && result == Result.OK) {
      task.replica.sync(synced -> end(task, synced));
    }
  }

  private void end(Task task, Result result) {
    if (!stopped && result == Result.OK) {
      task.replica.appendSnapshot(
          task.kept.snapshot,
          SnapshotStep.GONE,
          gone -> {
            busy = false;
            advance();
          });
    }
  }
}
