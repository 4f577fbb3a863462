package io.ashlar.protocol.internal;

import io.ashlar.env.Clock;
import io.ashlar.model.internal.Feature;
import io.ashlar.store.ReplicaStore;
import java.util.function.IntSupplier;

/**
 * Measures how long a replica's request has waited for its turn on a shared disk: its time in the
 * store, less the latency of the slowest device. Loop thread only.
 */
public record QueueTimer(ReplicaStore store, Clock clock, IntSupplier featureLevel) {
  /** As for a cluster below the feature level. */
  public static QueueTimer none(ReplicaStore store) {
    return new QueueTimer(store, () -> 0, () -> 0);
  }

  public long start() {
    return clock.nanos();
  }

  /** The response's detail, with the wait if the coordinator can read it. */
  public long withWait(long detail, long startedAt) {
    return Feature.QUEUE_TIMES.enabledAt(featureLevel.getAsInt())
        ? SharingNotice.withWait(detail, clock.nanos() - startedAt - store.deviceLatencyNanos())
        : detail;
  }
}
