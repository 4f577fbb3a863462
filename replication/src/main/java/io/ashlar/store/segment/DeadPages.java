package io.ashlar.store.segment;

import java.util.HashMap;
import java.util.Map;

/**
 * The pages of full segments whose blocks have died since the start, so that the cleaner need not
 * read their index pages to find that out. Only a hint: a page that is not listed may be dead too.
 *
 * <p>A block that passes to a snapshot is added to one map and removed from another. So each change
 * flips the page's bit, and only an odd number of them leaves it set. Loop thread only.
 */
final class DeadPages {
  private final int words;
  private final long segmentsMax;
  private final Map<Integer, long[]> bySegment = new HashMap<>();

  DeadPages(int segmentPages, long bytesMax) {
    this.words = Math.ceilDiv(segmentPages, Long.SIZE);
    this.segmentsMax = bytesMax / ((long) words * Long.BYTES);
  }

  /** The page's block was added to a map, or removed from one. */
  void flip(int segment, int page) {
    long[] bits = bySegment.get(segment);
    if (bits == null) {
      if (bySegment.size() >= segmentsMax) {
        return;
      }
      bits = new long[words];
      bySegment.put(segment, bits);
    }
    bits[page / Long.SIZE] ^= 1L << page;
  }

  boolean contains(int segment, int page) {
    long[] bits = bySegment.get(segment);
    return bits != null && (bits[page / Long.SIZE] & 1L << page) != 0;
  }

  void forget(int segment) {
    bySegment.remove(segment);
  }

  long heapBytes() {
    return (long) bySegment.size() * words * Long.BYTES;
  }
}
