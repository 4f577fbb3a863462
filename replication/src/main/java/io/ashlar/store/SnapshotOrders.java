package io.ashlar.store;

import io.ashlar.model.Snapshot;
import io.ashlar.store.ReplicaStore.Callback;
import io.ashlar.store.ReplicaStore.Result;
import java.util.ArrayList;
import java.util.List;

/**
 * Turns a desired snapshot list into create and delete entries on one disk. Invariant: snapshots
 * are created in order, and a number is reused only after its merge has finished. Loop thread only.
 */
final class SnapshotOrders {
  /** Appends entries after all earlier operations. */
  interface Log {
    void append(List<LogEntry> entries, Callback done);
  }

  private final Snapshots applied;
  private final int replica;
  private final Log log;

  /** The snapshots after all queued entries are applied. */
  private List<Snapshot> current;

  /** Resync requests that wait for a merge. */
  private final List<Runnable> waiting = new ArrayList<>();

  private boolean failed;

  SnapshotOrders(Snapshots applied, int replica, Log log) {
    this.applied = applied;
    this.replica = replica;
    this.log = log;
    this.current = applied.wanted();
  }

  List<Snapshot> current() {
    return current;
  }

  /** Whether a deleted snapshot is still being merged. */
  boolean isFolding() {
    return applied.all().stream().anyMatch(each -> !current.contains(each.snapshot));
  }

  /** {@link ReplicaStore#keepSnapshots}. */
  void keep(List<Snapshot> wanted, Callback done) {
    List<Snapshot> kept = new ArrayList<>(current);
    kept.retainAll(wanted);
    List<Snapshot> added = new ArrayList<>(wanted);
    added.removeAll(kept);
    int newest = kept.isEmpty() ? 0 : kept.getLast().number();
    boolean inOrder = added.isEmpty() || added.getFirst().number() > newest;
    boolean possible = inOrder && !isFolding(added);
    List<LogEntry> entries = new ArrayList<>();
    for (Snapshot snapshot : current) {
      if (!kept.contains(snapshot)) {
        entries.add(LogEntry.snapshot(replica, snapshot, SnapshotStep.GIVEN_UP));
      }
    }
    if (possible) {
      added.forEach(each -> entries.add(LogEntry.snapshot(replica, each, SnapshotStep.MADE)));
      kept.addAll(added);
    }
    current = List.copyOf(kept);
    log.append(
        entries, result -> done.done(result == Result.OK && !possible ? Result.GONE : result));
  }

  private boolean isFolding(List<Snapshot> added) {
    return added.stream().anyMatch(each -> applied.get(each.number()) != null);
  }

  /** {@link ReplicaStore#remakeSnapshots}. */
  void remake(List<Snapshot> wanted, Callback done) {
    List<Snapshot> added = new ArrayList<>(wanted);
    added.removeAll(current);
    if (isFolding(added) && !failed) {
      List<Snapshot> kept = new ArrayList<>(current);
      kept.retainAll(wanted);
      keep(kept, ignored -> {});
      waiting.add(() -> remake(wanted, done));
    } else {
      keep(wanted, done);
    }
  }

  /** A snapshot merge has finished. */
  void folded() {
    List<Runnable> all = List.copyOf(waiting);
    waiting.clear();
    all.forEach(Runnable::run);
  }

  /** No merge will finish on a failed disk; waiters retry and get the failure. */
  void failed() {
    failed = true;
    folded();
  }
}
