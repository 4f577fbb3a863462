package io.ashlar.protocol.replica;

import static io.ashlar.model.Invariants.check;

import io.ashlar.model.ReplicaMeta;
import io.ashlar.store.ReplicaStore;
import java.util.function.UnaryOperator;

/**
 * Serialises updates of a replica's metadata: each builds on the previous one, even if that is not
 * durable yet. Loop thread only.
 */
public final class MetaWriter {
  private final ReplicaStore store;
  private ReplicaMeta latest;

  public MetaWriter(ReplicaStore store) {
    this.store = store;
    this.latest = store.meta();
  }

  /** The metadata including updates that are not durable yet. */
  ReplicaMeta latest() {
    return latest;
  }

  /**
   * Runs {@code then} once the change is durable, and never if the disk fails: a replica must not
   * acknowledge what it could forget.
   */
  public void change(UnaryOperator<ReplicaMeta> step, Runnable then) {
    persist(
        step,
        result -> {
          if (result == ReplicaStore.Result.OK) {
            then.run();
          }
        });
  }

  /** Like {@link #change}, but also continues after a failure. */
  void changeIfPossible(UnaryOperator<ReplicaMeta> step, Runnable then) {
    persist(step, result -> then.run());
  }

  /** Like {@link #change}, but reports the result. */
  void persist(UnaryOperator<ReplicaMeta> step, ReplicaStore.Callback done) {
    ReplicaMeta next = step.apply(latest);
    check(next.promise().epoch() >= latest.promise().epoch(), "a promise would be withdrawn");
    check(
        next.promise().view().lineage() == latest.promise().view().lineage(),
        "a promise is of another record");
    check(next.sizeBytes() >= latest.sizeBytes(), "a replica would shrink");
    check(next.incarnation() == latest.incarnation(), "a replica would change its identity");
    latest = next;
    store.persistMeta(latest, done);
  }

  /** Persists a larger volume size; a smaller one is ignored. */
  public void resize(long sizeBytes, ReplicaStore.Callback done) {
    if (sizeBytes <= store.meta().sizeBytes()) { // not latest, which may not be durable yet
      done.done(ReplicaStore.Result.OK);
    } else {
      persist(old -> old.withSizeBytes(Math.max(old.sizeBytes(), sizeBytes)), done);
    }
  }
}
