package io.ashlar.store.schedule;

import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;

/**
 * Fair queueing by virtual finish time. Busy volumes get equal shares of the cost, and a volume
 * that asks for less than its share is served first. Invariant: each volume's items leave in the
 * order in which they came. Loop thread only.
 */
public final class FairQueue<T> {
  private record Entry<T>(long start, long finish, long arrival, T item)
      implements Comparable<Entry<T>> {
    @Override
    public int compareTo(Entry<T> other) {
      return finish != other.finish
          ? Long.compare(finish, other.finish)
          : Long.compare(arrival, other.arrival);
    }
  }

  private final PriorityQueue<Entry<T>> entries = new PriorityQueue<>();

  /** By volume, the finish time of its last item since the queue was empty. */
  private final Map<Integer, long[]> finishes = new HashMap<>();

  private long virtualTime;
  private long arrivals;

  public void add(int volume, int cost, T item) {
    long[] finish = finishes.computeIfAbsent(volume, _ -> new long[1]);
    long start = Math.max(virtualTime, finish[0]);
    finish[0] = start + cost;
    entries.add(new Entry<>(start, finish[0], arrivals++, item));
  }

  public boolean isEmpty() {
    return entries.isEmpty();
  }

  /** Null if it is empty. */
  public T peek() {
    return entries.isEmpty() ? null : entries.peek().item;
  }

  public T remove() {
    Entry<T> next = entries.remove();
    virtualTime = Math.max(virtualTime, next.start);
    if (entries.isEmpty()) {
      finishes.clear();
    }
    return next.item;
  }
}
