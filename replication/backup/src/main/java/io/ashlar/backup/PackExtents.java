package io.ashlar.backup;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * A few ranges of a section that cover all blocks of a pack, so that a reader can skip the pack.
 *
 * @param steps alternating lengths of a gap and a range, in blocks, from the start of the section
 */
record PackExtents(int[] steps) {
  static final PackExtents UNKNOWN = new PackExtents(new int[0]);

  /** Bounds an index, which each increment of its section uploads again. */
  static final int RANGES_MAX = 32;

  /** Keeps the widest gaps. */
  static PackExtents of(BitSet blocks) {
    int first = blocks.nextSetBit(0);
    IntUnaryOperator gapBefore = block -> block - blocks.previousSetBit(block - 1) - 1;
    List<Integer> starts =
        blocks.stream()
            .filter(it -> it > first && !blocks.get(it - 1))
            .boxed()
            .sorted(Comparator.comparingInt(it -> -gapBefore.applyAsInt(it)))
            .limit(RANGES_MAX - 1)
            .sorted()
            .toList();
    IntStream.Builder steps = IntStream.builder().add(first);
    int from = first;
    for (int start : starts) {
      int gap = gapBefore.applyAsInt(start);
      steps.add(start - gap - from).add(gap);
      from = start;
    }
    return new PackExtents(steps.add(blocks.length() - from).build().toArray());
  }

  boolean isKnown() {
    return steps.length > 0;
  }

  int first() {
    return steps[0];
  }

  int end() {
    return Arrays.stream(steps).sum();
  }

  boolean intersects(BitSet blocks) {
    int end = 0;
    for (int i = 0; i + 1 < steps.length; i += 2) {
      int next = blocks.nextSetBit(end + steps[i]);
      end += steps[i] + steps[i + 1];
      if (next >= 0 && next < end) {
        return true;
      }
    }
    return false;
  }
}
