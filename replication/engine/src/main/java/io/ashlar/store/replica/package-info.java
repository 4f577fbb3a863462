/**
 * One replica on one disk: its block maps and snapshots, and the ordering of its operations. It
 * reaches the log only through {@link io.ashlar.store.replica.ReplicaIo}.
 */
package io.ashlar.store.replica;
