package io.ashlar.budget;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;

/** What the disks of a node share: memory, and the bounds on a restart. Thread-safe. */
public interface NodeBudget {
  /** The unit in which map caches take memory. */
  int CHUNK_BYTES = 256 << 10;

  /** For a store on its own, which keeps to its {@code mapCacheBytes} and has no clock. */
  NodeBudget NONE = new NodeBudget() {};

  /** Off-heap memory with undefined content. Never refused: the caller evicts afterwards. */
  default ByteBuffer takeChunk() {
    return ByteBuffer.allocateDirect(CHUNK_BYTES).order(ByteOrder.LITTLE_ENDIAN);
  }

  default void returnChunk(ByteBuffer chunk) {}

  /** Stops counting the chunks of a closed disk, which late callbacks may still touch. */
  default void abandonChunks(int count) {}

  /** Map cache that no disk uses. While it is negative, each disk shrinks to its own share. */
  default long spareCacheBytes() {
    return -1;
  }

  /**
   * The part of a disk's share that it may still keep, now that disks were added or heap is short.
   */
  default long guaranteedCacheBytes(long shareBytes) {
    return shareBytes;
  }

  /** Why the node has no memory for another disk of this size, if so. */
  default Optional<String> refusalOfDisk(long diskBytes) {
    return Optional.empty();
  }

  /** Whether work that takes heap and can wait should wait. */
  default boolean isHeapShort() {
    return false;
  }

  /** Borrows heap for the plan of a bulk read. False if all plans together have their share. */
  default boolean takePlanBytes(long bytes) {
    return true;
  }

  default void returnPlanBytes(long bytes) {}

  /** The heap for one disk's buffered map updates. With 0, the disk keeps to format 5. */
  default long mapBufferBytes() {
    return Long.MAX_VALUE;
  }

  /** A monotonic clock, to measure what reads cost. */
  default long nanos() {
    return 0;
  }
}
