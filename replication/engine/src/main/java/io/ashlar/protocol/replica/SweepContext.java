package io.ashlar.protocol.replica;

import io.ashlar.env.Clock;
import io.ashlar.protocol.ReplicaEffects;
import io.ashlar.store.ReplicaStore;

/** What the components of one sweep share. */
record SweepContext(
    ReplicaStatus status,
    ReplicaStore store,
    BlockIo blockIo,
    ReplicaEffects effects,
    Clock clock,
    long attempt) {
  void log(String event) {
    effects.log(status.meta().volume(), event);
  }
}
