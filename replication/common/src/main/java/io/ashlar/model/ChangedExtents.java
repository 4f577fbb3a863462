package io.ashlar.model;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.stream.LongStream;

/**
 * One page of the extents that changed since a version.
 *
 * @param ranges ascending and disjoint
 * @param end the extent at which the next page begins; {@link #END} after the last page
 */
public record ChangedExtents(List<Range> ranges, long end) {
  public static final long END = Blocks.extentsIn(Blocks.VOLUME_BYTES_MAX);

  /**
   * Extents {@code first} to {@code end} - 1.
   *
   * @param version the lowest of their versions; those of a hole are equal
   * @param hasData false for a hole: neither the volume nor a snapshot since the version has data
   */
  public record Range(long first, long end, long version, boolean hasData) {
    public Range within(long from, long until) {
      return new Range(Math.max(first, from), Math.min(end, until), version, hasData);
    }
  }

  /** Adds a range behind the others, joining it with the last one if possible. */
  public static void append(List<Range> ranges, Range next) {
    Range last = ranges.isEmpty() ? null : ranges.getLast();
    if (last != null
        && last.end == next.first
        && last.hasData == next.hasData
        && (next.hasData || last.version == next.version)) {
      ranges.set(
          ranges.size() - 1,
          new Range(last.first, next.end, Math.min(last.version, next.version), next.hasData));
    } else {
      ranges.add(next);
    }
  }

  public LongStream extentsWithData() {
    return ranges.stream()
        .filter(Range::hasData)
        .flatMapToLong(range -> LongStream.range(range.first, range.end));
  }

  /** A shorter page, if this one reaches beyond the extent. */
  public ChangedExtents endingAt(long extent) {
    return new ChangedExtents(below(extent).ranges, Math.min(end, extent));
  }

  /** The part below an extent. If the page reaches that extent, it becomes the last page. */
  public ChangedExtents below(long extent) {
    return new ChangedExtents(
        ranges.stream()
            .filter(range -> range.first < extent)
            .map(range -> range.within(0, extent))
            .toList(),
        end >= extent ? END : end);
  }

  /**
   * Combines two pages that begin at the same extent, as far as both reach.
   *
   * @param pick gets each page's range at a position, or null, and returns the one to keep, or null
   */
  public ChangedExtents merge(ChangedExtents other, BinaryOperator<Range> pick) {
    long until = Math.min(end, other.end);
    List<Range> merged = new ArrayList<>();
    Deque<Range> mine = new ArrayDeque<>(ranges);
    Deque<Range> theirs = new ArrayDeque<>(other.ranges);
    long at = 0;
    while (at < until) {
      Range picked = pick.apply(advance(mine, at), advance(theirs, at));
      long next = Math.min(until, Math.min(nextBound(mine, at), nextBound(theirs, at)));
      if (picked != null) {
        append(merged, picked.within(at, next));
      }
      at = next;
    }
    return new ChangedExtents(merged, until);
  }

  /** Drops the ranges before the extent, and returns the one that contains it, or null. */
  private static Range advance(Deque<Range> ranges, long extent) {
    while (!ranges.isEmpty() && ranges.peek().end <= extent) {
      ranges.poll();
    }
    return !ranges.isEmpty() && ranges.peek().first <= extent ? ranges.peek() : null;
  }

  private static long nextBound(Deque<Range> ranges, long extent) {
    Range next = ranges.peek();
    return next == null ? END : next.first > extent ? next.first : next.end;
  }
}
