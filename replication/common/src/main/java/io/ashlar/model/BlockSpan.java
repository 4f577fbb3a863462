package io.ashlar.model;

import java.util.ArrayList;
import java.util.List;

/** Adjacent blocks of an extent, from index {@code from} to {@code end} - 1. */
public record BlockSpan(int from, int end) {
  /** The runs of set bits, ascending. */
  public static List<BlockSpan> of(long mask) {
    List<BlockSpan> spans = new ArrayList<>();
    long left = mask;
    while (left != 0) {
      int from = Long.numberOfTrailingZeros(left);
      spans.add(new BlockSpan(from, from + Long.numberOfTrailingZeros(~(left >>> from))));
      left &= left + Long.lowestOneBit(left); // the carry clears the lowest run
    }
    return spans;
  }

  public int count() {
    return end - from;
  }
}
