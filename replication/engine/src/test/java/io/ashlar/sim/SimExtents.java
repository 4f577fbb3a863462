package io.ashlar.sim;

import static io.ashlar.store.format.Format.PAGE_BYTES;

import io.ashlar.env.UnwrittenSpace.Range;
import java.util.BitSet;
import java.util.Optional;

/** The pages of a simulated pool file that its file system knows to have been written. */
public final class SimExtents {
  private final BitSet written = new BitSet();
  private long conversions;

  /** Writes that touched an unwritten page, and so changed the file's metadata. */
  public long conversions() {
    return conversions;
  }

  void write(long offsetBytes, int lengthBytes) {
    int from = page(offsetBytes);
    int to = page(offsetBytes + lengthBytes);
    conversions += written.nextClearBit(from) < to ? 1 : 0;
    written.set(from, to);
  }

  Optional<Range> firstUnwritten(Range within) {
    int end = page(within.offsetBytes() + within.lengthBytes());
    int from = written.nextClearBit(page(within.offsetBytes()));
    if (from >= end) {
      return Optional.empty();
    }
    int next = written.nextSetBit(from);
    int to = next < 0 ? end : Math.min(next, end);
    return Optional.of(new Range((long) from * PAGE_BYTES, (long) (to - from) * PAGE_BYTES));
  }

  private static int page(long offsetBytes) {
    return Math.toIntExact(offsetBytes / PAGE_BYTES);
  }
}
