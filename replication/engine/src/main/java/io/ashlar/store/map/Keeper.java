package io.ashlar.store.map;

/** Selects the snapshot that retains a replaced block. */
public interface Keeper {
  /** There are no snapshots. */
  Keeper NONE =
      new Keeper() {
        @Override
        public boolean isEmpty() {
          return true;
        }

        @Override
        public VolumeMap keeperOf(long version, long by) {
          return null;
        }
      };

  /** Whether no snapshot retains blocks, so that subtrees can be dropped unread. */
  boolean isEmpty();

  /**
   * The map that receives a replaced block, or null if the block is freed.
   *
   * @param version of the replaced block; 0 if it is lost
   * @param by the replacing version; 0 for an unmap
   */
  VolumeMap keeperOf(long version, long by);

  /**
   * The keeper for a buffered write. It selects among the snapshots that existed when the write was
   * applied, which the write's version shows.
   */
  default Keeper forBufferedWrites() {
    return this;
  }

  /** Whether snapshots also retain replaced tombstones, as those of a linked clone must. */
  default boolean keepsTombstones() {
    return false;
  }

  /** Offers replaced tombstones to the snapshots; the versions are as in {@link #keeperOf}. */
  default void retainTombstones(long firstBlock, long endBlock, long version, long by) {}
}
