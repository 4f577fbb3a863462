package io.ashlar.backup;

/** Random access to the content of a backup or snapshot. Blocks, and belongs to one thread. */
public interface BlockSource extends AutoCloseable {
  /**
   * Passes these blocks to the sink, each at most once. Those that it omits are zeros. Throws if
   * any is unavailable.
   */
  void read(long firstBlock, int blocks, VolumeSink sink);

  @Override
  default void close() {}
}
