/**
 * The log-structured store (docs/internals/store.md). This package holds its ports, such as {@link
 * io.ashlar.store.ReplicaStore}, and its entry points, such as {@link io.ashlar.store.LogStore}.
 * All subpackages but {@code pool} are internal. The store is deterministic, runs on one loop
 * thread, and knows nothing of replication.
 */
package io.ashlar.store;
