package io.ashlar.controller.cluster.request;

import io.ashlar.controller.metadata.ClusterStore.Subscription;
import io.ashlar.controller.metadata.Records;
import io.ashlar.controller.state.VolumeRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Wakes requests when a volume's record changes. Thread-safe. */
public final class VolumeWatch implements AutoCloseable {
  /** Covers a watch that lags or has failed. */
  private static final Duration POLL = Duration.ofMillis(500);

  private final Map<String, List<Semaphore>> waiters = new ConcurrentHashMap<>();
  private final Subscription subscription;

  /** Shares the watch of the records' cache, which must be loaded. */
  public VolumeWatch(Records<VolumeRecord> volumes) {
    this(listener -> volumes.cached().onChange(listener));
  }

  /**
   * @param subscribe registers a listener for the keys of changed records
   */
  public VolumeWatch(Function<Consumer<String>, Subscription> subscribe) {
    subscription = subscribe.apply(this::wake);
  }

  private void wake(String key) {
    waiters.getOrDefault(key, List.of()).forEach(Semaphore::release);
  }

  /**
   * Repeats a read whenever the record changes. Returns the first wanted value, or the last one at
   * the deadline.
   */
  public <T> T until(String key, Deadline deadline, Supplier<T> read, Predicate<T> wanted) {
    Semaphore signal = new Semaphore(0);
    waiters.merge(
        key, List.of(signal), (old, added) -> Stream.concat(old.stream(), added.stream()).toList());
    try {
      T value = read.get();
      while (!wanted.test(value) && !deadline.isExpired()) {
        deadline.await(signal, POLL);
        value = read.get();
      }
      return value;
    } finally {
      waiters.computeIfPresent(
          key,
          (_, all) -> all.size() == 1 ? null : all.stream().filter(it -> it != signal).toList());
    }
  }

  @Override
  public void close() {
    subscription.close();
  }
}
