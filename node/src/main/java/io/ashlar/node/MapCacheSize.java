package io.ashlar.node;

import static io.ashlar.model.Invariants.require;

import io.ashlar.memory.NodeSizing;
import io.ashlar.model.ByteSizes;
import io.ashlar.node.health.ProcessMemory;
import io.ashlar.node.pool.DiskSettings;

/** The value of {@code --map-cache}. The cache takes memory only as the pool's data needs it. */
final class MapCacheSize {
  private static final long MIB = 1 << 20;
  private static final long AUTO_BYTES_MIN = 64 * MIB;
  private static final int MACHINE_FRACTION = 16;

  /**
   * @param limitBytes of the daemon's control group; {@code Long.MAX_VALUE} for none
   */
  record Memory(long machineBytes, long limitBytes, long heapBytes) {
    static Memory ofThisProcess() {
      // The JVM leaves one survivor space, a tenth of the young generation, out of its maximum.
      long usable = Runtime.getRuntime().maxMemory();
      long heap = Math.round((usable + Math.min(usable / 29.0, 8.6 * MIB)) / (2 * MIB)) * 2 * MIB;
      return new Memory(ProcessMemory.machineBytes(), ProcessMemory.limitBytes(), heap);
    }
  }

  private MapCacheSize() {}

  /** Cached pages take a tenth of their size in heap, and the launcher allows twice the heap. */
  static long parse(String text, Memory memory) {
    long forHeap = 2 * memory.heapBytes();
    if (text.equalsIgnoreCase("auto")) {
      long spare =
          Math.min(
              memory.machineBytes() / MACHINE_FRACTION,
              (memory.limitBytes() - memory.heapBytes() - NodeSizing.OFF_HEAP_BYTES) / 2);
      return Math.max(Math.min(spare, forHeap), AUTO_BYTES_MIN);
    }
    long bytes = ByteSizes.parse(text);
    long most = Math.max(512 * MIB, forHeap);
    require(
        bytes >= DiskSettings.MAP_CACHE_BYTES_MIN && bytes <= most,
        "--map-cache %s: want 8M to %sM, or auto. A larger cache needs a heap of half its size",
        text,
        most / MIB);
    return bytes;
  }
}
