package io.ashlar.model;

import java.util.Map;
import java.util.TreeMap;

/** A sorted set of extent numbers, at about one byte each where they are dense. */
public final class ExtentSet {
  /** A bitmap for each 64 extents. */
  private final TreeMap<Long, Long> words = new TreeMap<>();

  private long size;

  public void add(long extent) {
    long before = words.getOrDefault(extent / Long.SIZE, 0L);
    long after = before | 1L << (extent % Long.SIZE);
    words.put(extent / Long.SIZE, after);
    size += after == before ? 0 : 1;
  }

  public long size() {
    return size;
  }

  public boolean isEmpty() {
    return size == 0;
  }

  public long first() {
    Map.Entry<Long, Long> word = words.firstEntry();
    return word.getKey() * Long.SIZE + Long.numberOfTrailingZeros(word.getValue());
  }

  public long removeFirst() {
    long first = first();
    words.compute(
        first / Long.SIZE, (_, word) -> Long.bitCount(word) == 1 ? null : word & (word - 1));
    size--;
    return first;
  }
}
