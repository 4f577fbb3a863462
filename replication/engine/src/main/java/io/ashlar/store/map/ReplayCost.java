package io.ashlar.store.map;

import io.ashlar.block.BlockSeal;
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

  /** The rate at which a cloud disk delivers a checkpoint's runs. */
  private static final long NANOS_PER_RUN_BYTE = 8;

  /** The buffer may always grow by this much in a replay. */
  private static final long UPDATE_BYTES_MIN = 2 << 20;

  private final BufferBudget buffer;
  private final long inexactBytesMax;
  private int interval = 1;

  /** The size of the buffer at the last checkpoint, and what a replay would add to it. */
  private long runBytes;

  private long updateBytes;

  private final NodeBudget clock;
  private final long bytesMax;
  private final Set<PageKey> flushedMids = new HashSet<>();
  private long bytes;
  private long reads;

  private int inFlight;
  private long lastNanos;
  private long busyNanos;
  private int samples;

  ReplayCost(CacheBudget budget, BufferBudget buffer, NodeBudget clock) {
    this.buffer = buffer;
    this.inexactBytesMax = Math.max(BYTES_MIN, budget.forDirtyPages().leafBytesMax() / 2);
    this.clock = clock;
    this.bytesMax = Math.clamp(budget.leafBytesMax(), BYTES_MIN, BYTES_MAX);
  }

  /** Flushed pages that would stay dirty in a replay. */
  long bytes() {
    return bytes;
  }

  boolean isTooHigh() {
    long readNanos = reads * pageNanos() + runBytes * NANOS_PER_RUN_BYTE;
    return bytes > (buffer.isReplayExact() ? bytesMax : inexactBytesMax)
        || (reads > READS_MIN && readNanos > READ_NANOS_MAX)
        || updateBytes > Math.max(UPDATE_BYTES_MIN, buffer.bytesMax());
  }

  /** The size of the buffer after a replay. */
  long bufferBytes() {
    return runBytes + updateBytes;
  }

  /** The log has an update that a replay would buffer. */
  void buffered(BlockSeal seal) {
    updateBytes += (seal == null || seal.keyId() == 0 ? 1L : 2L) * UpdateRun.ROW_BYTES;
  }

  /**
   * Counts a page that a replay would change too. With a buffer, it merges at other times, so it
   * cannot count on adopting a flushed copy, and the page stays dirty.
   */
  void changedInexactly(Node page) {
    if (page.countedIn != interval) {
      page.countedIn = interval;
      dirtied(page);
      bytes += page.slotBytes();
      if (page instanceof Leaf leaf) {
        changedInexactly(leaf.mid);
      }
    }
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
    interval++;
    runBytes = buffer.storedBytes();
    updateBytes = 0;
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
