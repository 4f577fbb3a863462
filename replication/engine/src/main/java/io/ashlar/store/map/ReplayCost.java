package io.ashlar.store.map;

import io.ashlar.budget.NodeBudget;
import java.util.HashSet;
import java.util.Set;

/**
 * Predicts the memory and the disk time that a replay of the log since the last checkpoint would
 * need for index pages. Loop thread only.
 */
final class ReplayCost {
  private static final long BYTES_MIN = 128 << 10;
  private static final long BYTES_MAX = 128 << 20;
  private static final long READ_NANOS_MAX = 3_000_000_000L;

  /** Keeps a slow disk from spending its time on checkpoints. */
  private static final int READS_MIN = 4096;

  /** However fast the disk is at a high queue depth, one thread decodes and applies the pages. */
  private static final long PAGE_NANOS_MIN = 15_000;

  private static final int SAMPLES_MIN = 64;
  private static final int SAMPLES_MAX = 8192;

  private final NodeBudget clock;
  private final long bytesMax;
  private final Set<PageKey> flushedMids = new HashSet<>();
  private long bytes;
  private long reads;

  private int inFlight;
  private long lastNanos;
  private long busyNanos;
  private int samples;

  ReplayCost(CacheBudget budget, NodeBudget clock) {
    this.clock = clock;
    this.bytesMax = Math.clamp(budget.leafBytesMax(), BYTES_MIN, BYTES_MAX);
  }

  /** Flushed pages that would stay dirty in a replay. */
  long bytes() {
    return bytes;
  }

  boolean isTooHigh() {
    return bytes > bytesMax || (reads > READS_MIN && reads * pageNanos() > READ_NANOS_MAX);
  }

  private long pageNanos() {
    return Math.max(PAGE_NANOS_MIN, samples < SAMPLES_MIN ? 0 : busyNanos / samples);
  }

  void dirtied(Node page) {
    reads += NodeWord.isNode(page.word()) ? 1 : 0;
  }

  /** A replay can evict a leaf only where the log has an equal copy: {@link MapCache#adoptNow}. */
  void flushed(NodeWrite write) {
    Node page = write.node();
    boolean stays =
        page instanceof Leaf leaf
            ? write.lengthBytes() == 0 || leaf.hasExpiredTombstones()
            : flushedMids.add(new PageKey(page.map, false, page.number()));
    bytes += stays ? page.slotBytes() : 0;
  }

  void checkpointStarted() {
    flushedMids.clear();
    bytes = 0;
    reads = 0;
  }

  void readStarted() {
    if (inFlight++ == 0) {
      lastNanos = clock.nanos();
    }
  }

  /** Overlapping reads share their time, as those of a replay do. */
  void readEnded() {
    long now = clock.nanos();
    inFlight--;
    busyNanos += now - lastNanos;
    lastNanos = now;
    if (++samples == SAMPLES_MAX) {
      samples /= 2;
      busyNanos /= 2;
    }
  }
}
