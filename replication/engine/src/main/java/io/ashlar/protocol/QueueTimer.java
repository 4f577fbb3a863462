package io.ashlar.protocol;

import io.ashlar.env.Clock;
import io.ashlar.store.ReplicaStore;

/**
 * Measures how long a replica's request has waited for its turn on a shared disk: its time in the
 * store, less the latency of the slowest device. Loop thread only.
 */
public record QueueTimer(ReplicaStore store, Clock clock) {

  public long start() {
    return clock.nanos();
  }

  /** The response's detail, with the wait. */
  public long withWait(long detail, long startedAt) {
    return SharingNotice.withWait(detail, clock.nanos() - startedAt - store.deviceLatencyNanos());
  }
}
