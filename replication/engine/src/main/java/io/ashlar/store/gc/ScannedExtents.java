package io.ashlar.store.gc;

import java.util.BitSet;
import java.util.TreeMap;

/** The extents that await defragmentation, as bitmaps of 4 GiB. Loop thread only. */
final class ScannedExtents {
  private static final int BITMAP_SHIFT = 14;

  record Extent(int replica, long number) {}

  /** By the replica's number in the upper half, and the bitmap's in the lower. */
  private final TreeMap<Long, BitSet> bitmaps = new TreeMap<>();

  void add(int replica, long extent) {
    bitmaps
        .computeIfAbsent(
            (long) replica << Integer.SIZE | extent >>> BITMAP_SHIFT, _ -> new BitSet())
        .set((int) extent & ((1 << BITMAP_SHIFT) - 1));
  }

  boolean isEmpty() {
    return bitmaps.isEmpty();
  }

  /** Removes the lowest, so that neighbours end up next to each other. */
  Extent take() {
    long key = bitmaps.firstKey();
    BitSet bitmap = bitmaps.get(key);
    int bit = bitmap.nextSetBit(0);
    bitmap.clear(bit);
    if (bitmap.isEmpty()) {
      bitmaps.remove(key);
    }
    return new Extent(
        (int) (key >>> Integer.SIZE), Integer.toUnsignedLong((int) key) << BITMAP_SHIFT | bit);
  }
}
