package io.ashlar.store.segment;

import static io.ashlar.store.format.Format.PAGE_BYTES;

import io.ashlar.budget.NodeBudget;
import io.ashlar.store.map.Place;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Off-heap bitmaps of the blocks that are known to be dead, which spare the cleaner their index
 * reads. Only a hint: a block that is not listed may be dead too.
 *
 * <p>A bitmap has a bit for each page of one segment. A segment with packed blocks has four, one
 * for each quarter of the page in which a block can begin. Loop thread only.
 */
final class DeadPages {
  private static final int QUARTERS = 4;
  private static final int QUARTER_BYTES = PAGE_BYTES / QUARTERS;

  /** Smaller blocks can begin in the same quarter, so they get no bit. */
  private static final int UNITS_MIN = Place.liveUnits(QUARTER_BYTES);

  private static final int NONE = 0;

  private final int bitmapBytes;
  private final int bitmapsInSlab;
  private final long bitmapsMax;
  private final List<ByteBuffer> slabs = new ArrayList<>();
  private final ArrayDeque<Integer> unused = new ArrayDeque<>();

  /** The number of each segment's and quarter's bitmap, counted from 1. */
  private int[] bitmaps = new int[0];

  private int allocated;

  DeadPages(int segmentCount, int segmentPages, long bytesMax) {
    this.bitmapBytes = Math.ceilDiv(segmentPages, Byte.SIZE);
    this.bitmapsInSlab = Math.clamp(NodeBudget.CHUNK_BYTES / bitmapBytes, 1, segmentCount + 1);
    this.bitmapsMax = bytesMax / bitmapBytes;
  }

  void add(int segment, int page, int offsetBytes, int units) {
    if (units >= UNITS_MIN) {
      addBits(index(segment, offsetBytes), page / Byte.SIZE, mask(page));
    }
  }

  private void addBits(int index, int byteIndex, int bits) {
    if (index >= bitmaps.length) {
      bitmaps = Arrays.copyOf(bitmaps, Math.max(index + 1, bitmaps.length / 4 * 5));
    }
    if (bitmaps[index] == NONE) {
      bitmaps[index] = allocate();
    }
    int bitmap = bitmaps[index];
    if (bitmap != NONE) {
      int at = offset(bitmap) + byteIndex;
      slab(bitmap).put(at, (byte) (slab(bitmap).get(at) | bits));
    }
  }

  /** The quarters that have a bitmap, as a mask. */
  int quarters(int segment) {
    int mask = 0;
    for (int i = 0; i < QUARTERS && segment * QUARTERS + i < bitmaps.length; i++) {
      mask |= bitmaps[segment * QUARTERS + i] == NONE ? 0 : 1 << i;
    }
    return mask;
  }

  int savedBytesMax() {
    return 1 + QUARTERS * bitmapBytes;
  }

  /** Appends the mask of quarters, and their bitmaps. */
  void save(int segment, ByteBuffer into) {
    int mask = quarters(segment);
    into.put((byte) mask);
    for (int i = 0; i < QUARTERS; i++) {
      if ((mask & 1 << i) != 0) {
        int bitmap = bitmaps[segment * QUARTERS + i];
        into.put(slab(bitmap).slice(offset(bitmap), bitmapBytes));
      }
    }
  }

  /** Consumes what {@link #save} has appended, and adds its marks if they are current. */
  void restore(int segment, boolean current, ByteBuffer from) {
    int mask = from.get();
    for (int i = 0; i < QUARTERS; i++) {
      for (int at = 0; (mask & 1 << i) != 0 && at < bitmapBytes; at++) {
        byte bits = from.get();
        if (current && bits != 0) {
          addBits(segment * QUARTERS + i, at, bits);
        }
      }
    }
  }

  boolean contains(int segment, int page, int offsetBytes, int units) {
    int index = index(segment, offsetBytes);
    if (units < UNITS_MIN || index >= bitmaps.length || bitmaps[index] == NONE) {
      return false;
    }
    int bitmap = bitmaps[index];
    return (slab(bitmap).get(offset(bitmap) + page / Byte.SIZE) & mask(page)) != 0;
  }

  void forget(int segment) {
    int end = Math.min(bitmaps.length, (segment + 1) * QUARTERS);
    for (int index = segment * QUARTERS; index < end; index++) {
      int bitmap = bitmaps[index];
      if (bitmap != NONE) {
        slab(bitmap).put(offset(bitmap), new byte[bitmapBytes]);
        unused.push(bitmap);
        bitmaps[index] = NONE;
      }
    }
  }

  long heapBytes() {
    return (long) bitmaps.length * Integer.BYTES;
  }

  /** An empty bitmap, or {@link #NONE} at the memory limit. */
  private int allocate() {
    if (!unused.isEmpty()) {
      return unused.pop();
    }
    if (allocated >= bitmapsMax) {
      return NONE;
    }
    if (allocated == slabs.size() * bitmapsInSlab) {
      slabs.add(ByteBuffer.allocateDirect(bitmapsInSlab * bitmapBytes));
    }
    return ++allocated;
  }

  private static int index(int segment, int offsetBytes) {
    return segment * QUARTERS + offsetBytes / QUARTER_BYTES;
  }

  private static int mask(int page) {
    return 1 << (page % Byte.SIZE);
  }

  private ByteBuffer slab(int bitmap) {
    return slabs.get((bitmap - 1) / bitmapsInSlab);
  }

  private int offset(int bitmap) {
    return (bitmap - 1) % bitmapsInSlab * bitmapBytes;
  }
}
