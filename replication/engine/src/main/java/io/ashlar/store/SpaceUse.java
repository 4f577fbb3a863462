package io.ashlar.store;

/**
 * What space is wanted for. Each disk keeps a reserve that growing volumes cannot take, so that
 * every replica can still be mounted, overwritten and trimmed. Each use must leave a part of it
 * free.
 */
public enum SpaceUse {
  /** Credit that is granted ahead of any write. */
  GROWTH(8),
  /** The first new blocks of a volume that was running when its pool filled. */
  ALLOWANCE(6),
  /** Resyncs, clones and moves, and overwrites of compressed blocks, which may grow. */
  COPY(4),
  /** The first new blocks of a volume that was opened in a full pool. */
  MOUNT(1),
  /** Blocks that free as much as they take. */
  OVERWRITE(0);

  private static final long RESERVE_BLOCKS_PER_REPLICA = 8192;
  private static final int RESERVE_PERCENT_MAX = 4;

  private final int eighthsLeft;

  SpaceUse(int eighthsLeft) {
    this.eighthsLeft = eighthsLeft;
  }

  /** The blocks that must remain free on a disk. */
  public long floorBlocks(long capacityBlocks, long replicas) {
    long reserve =
        Math.min(replicas * RESERVE_BLOCKS_PER_REPLICA, capacityBlocks * RESERVE_PERCENT_MAX / 100);
    return reserve * eighthsLeft / 8;
  }
}
