package io.ashlar.controller.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.store.Records.Versioned;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class RecordCacheTest {
  private long now;

  private RecordCache<String> cache() {
    return new RecordCache<>(Set::of, () -> now);
  }

  @Test
  void aLaggingWatchNeverUndoesAnOwnWrite() {
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      RecordCache<String> cache = cache();
      SortedMap<String, Versioned<String>> store = new TreeMap<>();
      Deque<Runnable> watch = new ArrayDeque<>();
      for (int revision = 1; revision < 60; revision++) {
        String key = "k" + random.nextInt(2);
        if (store.containsKey(key) && random.nextBoolean()) {
          cache.observedRemoval(key, store.remove(key).revision());
          watch.add(() -> cache.watchedRemoval(key));
        } else {
          Versioned<String> record = new Versioned<>(key, "t" + random.nextInt(2), revision);
          store.put(key, record);
          cache.observed(record);
          watch.add(() -> cache.watched(record));
        }
        while (!watch.isEmpty() && random.nextBoolean()) {
          watch.remove().run();
        }
        assertThat(cache.all()).as("seed %d", seed).isEqualTo(List.copyOf(store.values()));
        assertThat(cache.withTerm("t0"))
            .isEqualTo(store.values().stream().filter(it -> it.value().equals("t0")).toList());
      }
      watch.forEach(Runnable::run);
      now += 2 * RecordCache.CONFIRMATION_TIMEOUT.toNanos();
      assertThat(cache.checkStale()).isFalse();
    }
  }

  @Test
  void aWatchThatDoesNotConfirmAWriteIsStale() {
    RecordCache<String> cache = cache();
    cache.observed(new Versioned<>("k", "t", 1));
    assertThat(cache.checkStale()).isFalse();
    now += 2 * RecordCache.CONFIRMATION_TIMEOUT.toNanos();
    assertThat(cache.checkStale()).isTrue();
  }

  @Test
  void aSlowReadDoesNotResurrectADeletedRecord() {
    RecordCache<String> cache = cache();
    cache.watched(new Versioned<>("k", "t", 1));
    cache.watchedRemoval("k");
    cache.observed(new Versioned<>("k", "t", 1));
    assertThat(cache.all()).isEmpty();
  }
}
