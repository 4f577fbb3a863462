package io.ashlar.controller.cluster.request;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.Attention;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.VolumeRecord;
import java.util.Optional;
import java.util.function.Predicate;

/** Hands a volume to the reconcilers, and waits for the result. */
public final class Reconciliation {
  private final Cluster cluster;
  private final Attention queue;
  private final VolumeWatch watch;

  public Reconciliation(Cluster cluster, Attention queue, VolumeWatch watch) {
    this.cluster = cluster;
    this.queue = queue;
    this.watch = watch;
  }

  public void request(String key) {
    queue.kick(key);
  }

  /**
   * Waits until the record is no longer pending, or is gone.
   *
   * @param operation for the message
   * @throws RefusedException IN_PROGRESS at the deadline
   */
  public Optional<VolumeRecord> awaitWhile(
      String key, String operation, Deadline deadline, Predicate<VolumeRecord> pending) {
    request(key);
    Predicate<Optional<VolumeRecord>> done = record -> record.filter(pending).isEmpty();
    Optional<VolumeRecord> now =
        watch.until(key, deadline, () -> cluster.volumes().get(key).map(Versioned::value), done);
    if (!done.test(now)) {
      throw new RefusedException(
          Kind.IN_PROGRESS, "%s is still in progress%s. Retry.", operation, blockingReason(key));
    }
    return now;
  }

  /**
   * What the volume waits for, as a suffix for a message; empty if this controller does not know.
   */
  public String blockingReason(String key) {
    return queue.problem(key).map(problem -> ": " + problem).orElse("");
  }
}
