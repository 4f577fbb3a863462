/**
 * Shards replicas over a node's disks, each of which fails alone. It may use {@code store.engine}
 * and the packages below that.
 */
package io.ashlar.store.pool;
