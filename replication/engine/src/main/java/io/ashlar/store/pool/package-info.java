/**
 * Shards replicas over a node's disks. {@link io.ashlar.store.pool.DiskPool} is the entry point.
 * Each disk is an independent {@link io.ashlar.store.LogStore} that fails alone.
 */
package io.ashlar.store.pool;
