package io.ashlar.store.replica;

import io.ashlar.model.Snapshot;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Callback;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.format.SnapshotStep;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Turns a desired snapshot list into create and delete entries on one disk. Invariant: snapshots
 * are created in order, and a tag is reused only after its merge has finished. Loop thread only.
 */
public final class SnapshotUpdater {
  /** Appends entries after all earlier operations. */
  interface Log {
    void append(List<LogEntry> entries, Callback done);
  }

  private final SnapshotChain applied;
  private final int replica;
  private final Log log;

  /** The snapshots after all queued entries are applied. */
  private List<Snapshot> current;

  /** Resync requests that wait for a merge. */
  private final List<Runnable> waiting = new ArrayList<>();

  private boolean failed;

  SnapshotUpdater(SnapshotChain applied, int replica, Log log) {
    this.applied = applied;
    this.replica = replica;
    this.log = log;
    this.current = applied.active();
  }

  public List<Snapshot> current() {
    return current;
  }

  /** Whether a deleted snapshot is still being merged. */
  public boolean isMerging() {
    return applied.all().stream().anyMatch(each -> !current.contains(each.snapshot));
  }

  /** {@link ReplicaStore#keepSnapshots}. */
  public void update(List<Snapshot> wanted, Callback done) {
    List<Snapshot> kept = new ArrayList<>(current);
    Set<Snapshot> staying = new HashSet<>(wanted);
    kept.retainAll(staying);
    List<Snapshot> added = new ArrayList<>(wanted);
    added.removeAll(new HashSet<>(kept));
    int newest = kept.isEmpty() ? 0 : kept.getLast().number();
    boolean inOrder = added.isEmpty() || added.getFirst().number() > newest;
    boolean possible = inOrder && !isMerging(added);
    List<LogEntry> entries = new ArrayList<>();
    for (Snapshot snapshot : current) {
      if (!staying.contains(snapshot)) {
        entries.add(LogEntry.snapshot(replica, snapshot, SnapshotStep.DELETED));
      }
    }
    if (possible) {
      added.forEach(each -> entries.add(LogEntry.snapshot(replica, each, SnapshotStep.CREATED)));
      kept.addAll(added);
    }
    current = List.copyOf(kept);
    log.append(
        entries, result -> done.done(result == Result.OK && !possible ? Result.GONE : result));
  }

  private boolean isMerging(List<Snapshot> added) {
    return added.stream().anyMatch(each -> applied.get(each.number()) != null);
  }

  /** {@link ReplicaStore#remakeSnapshots}. */
  public void recreate(List<Snapshot> wanted, Callback done) {
    List<Snapshot> added = new ArrayList<>(wanted);
    added.removeAll(current);
    if (isMerging(added) && !failed) {
      List<Snapshot> kept = new ArrayList<>(current);
      kept.retainAll(wanted);
      update(kept, ignored -> {});
      waiting.add(() -> recreate(wanted, done));
    } else {
      update(wanted, done);
    }
  }

  /** A snapshot merge has finished. */
  void mergeFinished() {
    List<Runnable> all = List.copyOf(waiting);
    waiting.clear();
    all.forEach(Runnable::run);
  }

  /** No merge will finish on a failed disk; waiters retry and get the failure. */
  void failed() {
    failed = true;
    mergeFinished();
  }
}
