package io.ashlar.store.pool;

/**
 * How a pool shards replicas.
 *
 * @param shardShift binary logarithm of the blocks in a shard, at least one extent
 */
public record PoolOptions(int shardShift) {
  /** Shards of 4 GiB. */
  public static final PoolOptions DEFAULT = new PoolOptions(20);
}
