package io.ashlar.controller.replica.drain;

import io.ashlar.env.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Tracks for how long observed values have been unchanged. Not thread-safe. */
final class Stability<K, V> {
  private final Clock clock;
  private final Map<K, Observed<V>> observed = new HashMap<>();

  private record Observed<V>(V value, long sinceNanos) {}

  Stability(Clock clock) {
    this.clock = clock;
  }

  /** Keys that are absent are forgotten. */
  void observe(Map<K, V> values) {
    observed.entrySet().removeIf(it -> !it.getValue().value().equals(values.get(it.getKey())));
    values.forEach((key, value) -> observed.putIfAbsent(key, new Observed<>(value, clock.nanos())));
  }

  /** Zero for an absent key. */
  Duration age(K key) {
    Observed<V> known = observed.get(key);
    return known == null ? Duration.ZERO : Duration.ofNanos(clock.nanos() - known.sinceNanos());
  }
}
