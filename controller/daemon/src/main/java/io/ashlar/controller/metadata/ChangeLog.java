package io.ashlar.controller.metadata;

import io.ashlar.controller.metadata.ChangeFeed.Change;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** The latest changes of one {@link RecordCache}, which guards it. */
final class ChangeLog<T> {
  static final int LENGTH_MAX = 4096;

  /**
   * @param log tells logs apart without keeping a replaced one alive
   */
  record Position(Object log, long count) {}

  /**
   * @param changes empty if some are no longer known
   */
  record Read<T>(Optional<List<Change<T>>> changes, Position next) {}

  private record Entry<T>(Change<T> change, long atNanos) {}

  private final Object identity = new Object();
  private final Deque<Entry<T>> newestFirst = new ArrayDeque<>();
  private long count;

  void add(Change<T> change, long atNanos) {
    count++;
    newestFirst.addFirst(new Entry<>(change, atNanos));
    if (newestFirst.size() > LENGTH_MAX) {
      newestFirst.removeLast();
    }
  }

  void expire(long cutoffNanos) {
    while (!newestFirst.isEmpty() && newestFirst.getLast().atNanos() - cutoffNanos < 0) {
      newestFirst.removeLast();
    }
  }

  Read<T> since(Optional<Position> last) {
    return new Read<>(
        last.filter(it -> it.log() == identity && count - it.count() <= newestFirst.size())
            .map(it -> newestFirst.stream().limit(count - it.count()).map(Entry::change).toList())
            .map(List::reversed),
        new Position(identity, count));
  }
}
