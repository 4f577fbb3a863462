package io.ashlar.protocol.replica;

import io.ashlar.model.ReplicaMeta;
import io.ashlar.protocol.UnverifiedTail;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.schedule.MonitoredDisk;

/**
 * A replica's identity and integrity, as it reports them to its peers. It is trusted only if it is
 * clean (has lost no applied write) and complete (has no unfinished resync and no lost shard). Loop
 * thread only.
 */
public final class ReplicaStatus {
  /** An attempt id that no record can contain. */
  private static final long SHARD_LOST = -1;

  private final long cluster;
  private final long startId;
  private final String host;
  private final ReplicaStore store;
  private final MetaWriter metaWriter;
  private boolean clean;
  private boolean tailUnverified;
  private boolean ready;

  public ReplicaStatus(
      long cluster, long startId, String host, ReplicaStore store, MetaWriter metaWriter) {
    this.cluster = cluster;
    this.startId = startId;
    this.host = host;
    this.store = store;
    this.metaWriter = metaWriter;
  }

  long cluster() {
    return cluster;
  }

  long startId() {
    return startId;
  }

  String host() {
    return host;
  }

  public ReplicaMeta meta() {
    return metaWriter.latest();
  }

  /** The highest epoch that is durably promised. */
  public int promise() {
    return store.meta().promise().epoch();
  }

  public boolean ready() {
    return ready;
  }

  void markReady() {
    ready = true;
  }

  public boolean clean() {
    return clean;
  }

  void setClean(boolean isClean) {
    clean = isClean;
    tailUnverified = false;
  }

  /** Whether the log may lack its last batch, and no coordinator has acted on that yet. */
  boolean tailUnverified() {
    return tailUnverified;
  }

  void setTailUnverified(boolean unverified) {
    tailUnverified = unverified;
  }

  public boolean complete() {
    return meta().incomplete().isEmpty() && store.isComplete();
  }

  /** The response to a probe. Requests for a lost shard wait for no disk. */
  public long stalledNanos() {
    return store.isComplete() ? store.stalledNanos() : MonitoredDisk.IDLE;
  }

  public boolean isTrusted() {
    return clean && complete();
  }

  /** The resync attempt that produced this content; 0 if none is pending. */
  long attempt() {
    return store.isComplete()
        ? meta()
            .incomplete()
            .map(ReplicaMeta.Incomplete::attempt)
            .orElse(tailUnverified ? UnverifiedTail.ATTEMPT : 0)
        : SHARD_LOST;
  }
}
