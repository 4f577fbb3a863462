/**
 * Defines the interfaces of the log-structured store (docs/internals/store.md), such as {@link
 * io.ashlar.store.ReplicaStore}. It may use only {@code store.schedule} of its module.
 *
 * <p>The store is deterministic, runs on one loop thread, and knows nothing of replication.
 */
package io.ashlar.store;
