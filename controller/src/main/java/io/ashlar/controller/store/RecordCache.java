package io.ashlar.controller.store;

import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.env.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * An indexed in-memory copy of a collection, fed by a watch. Results of this controller's own reads
 * and writes are applied at once (read-your-writes) and stay unconfirmed until the watch delivers
 * them; a watch that fails to do so in time is stale. Thread-safe.
 */
final class RecordCache<T> {
  static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(10);

  private final Function<T, Set<String>> indexTerms;
  private final Clock clock;
  private final Map<String, Versioned<T>> records = new TreeMap<>();
  private final Map<String, Map<String, Versioned<T>>> index = new HashMap<>();
  private final Map<String, Long> unconfirmedSinceNanos = new HashMap<>();

  /** Keep a slow read or a late watch event from resurrecting a deleted record. */
  private final Map<String, Tombstone> tombstones = new HashMap<>();

  private Optional<List<Versioned<T>>> snapshot = Optional.empty();
  private boolean invalid;
  private long highestWatched;

  /** When the watch last went back in revisions, as an informer does while it lists again. */
  private OptionalLong relistedNanos = OptionalLong.empty();

  private record Tombstone(long revision, long atNanos) {}

  RecordCache(Function<T, Set<String>> indexTerms, Clock clock) {
    this.indexTerms = indexTerms;
    this.clock = clock;
  }

  synchronized void watched(Versioned<T> record) {
    String key = record.key();
    if (record.revision() <= highestWatched) {
      relistedNanos = OptionalLong.of(clock.nanos());
    }
    highestWatched = Math.max(highestWatched, record.revision());
    if (record.revision() < revision(key) + (records.containsKey(key) ? 0 : 1)) {
      // The watch is behind. If revisions went back instead, the confirmation never comes.
      unconfirmedSinceNanos.put(key, clock.nanos());
      return;
    }
    unconfirmedSinceNanos.remove(key);
    put(record);
  }

  synchronized void watchedRemoval(String key) {
    if (records.containsKey(key) && unconfirmedSinceNanos.containsKey(key)) {
      return; // created again since
    }
    unconfirmedSinceNanos.remove(key);
    remove(key, revision(key));
  }

  synchronized void observed(Versioned<T> record) {
    if (record.revision() > revision(record.key())) {
      unconfirmedSinceNanos.putIfAbsent(record.key(), clock.nanos());
      put(record);
    }
  }

  /** The record no longer exists at this or any earlier revision. */
  synchronized void observedRemoval(String key, long revision) {
    if (records.containsKey(key) && revision(key) <= revision) {
      unconfirmedSinceNanos.putIfAbsent(key, clock.nanos());
      remove(key, revision);
    }
  }

  /** The latest known revision of a record; 0 if none is known. */
  synchronized long revision(String key) {
    Versioned<T> record = records.get(key);
    Tombstone tombstone = tombstones.get(key);
    return record != null ? record.revision() : tombstone != null ? tombstone.revision() : 0;
  }

  private void put(Versioned<T> record) {
    drop(record.key());
    records.put(record.key(), record);
    for (String term : indexTerms.apply(record.value())) {
      index.computeIfAbsent(term, _ -> new TreeMap<>()).put(record.key(), record);
    }
  }

  private void remove(String key, long revision) {
    drop(key);
    tombstones.put(key, new Tombstone(revision, clock.nanos()));
  }

  private void drop(String key) {
    snapshot = Optional.empty();
    Versioned<T> old = records.remove(key);
    if (old != null) {
      for (String term : indexTerms.apply(old.value())) {
        index.get(term).remove(key);
        index.remove(term, Map.of());
      }
    }
  }

  /** In key order. */
  synchronized List<Versioned<T>> all() {
    if (snapshot.isEmpty()) {
      snapshot = Optional.of(List.copyOf(records.values()));
    }
    return snapshot.get();
  }

  synchronized Optional<Versioned<T>> get(String key) {
    return Optional.ofNullable(records.get(key));
  }

  synchronized List<Versioned<T>> withTerm(String term) {
    return List.copyOf(index.getOrDefault(term, Map.of()).values());
  }

  /** The initial listing is complete; changes follow in the order of their revisions. */
  synchronized void filled() {
    relistedNanos = OptionalLong.empty();
  }

  /** An ordered watch that has delivered a record has also delivered every earlier write. */
  synchronized Optional<List<Versioned<T>>> withTermAsOf(Versioned<T> record, String term) {
    boolean ordered =
        !invalid
            && (relistedNanos.isEmpty()
                || clock.nanos() - relistedNanos.getAsLong() > CONFIRMATION_TIMEOUT.toNanos());
    boolean delivered =
        revision(record.key()) >= record.revision()
            && !unconfirmedSinceNanos.containsKey(record.key());
    return ordered && delivered ? Optional.of(withTerm(term)) : Optional.empty();
  }

  synchronized void invalidate() {
    invalid = true;
  }

  /** Whether the cache has to be rebuilt. Also expires tombstones, so call it periodically. */
  synchronized boolean checkStale() {
    long cutoffNanos = clock.nanos() - CONFIRMATION_TIMEOUT.toNanos();
    tombstones.values().removeIf(tombstone -> tombstone.atNanos() - cutoffNanos < 0);
    return invalid || unconfirmedSinceNanos.values().stream().anyMatch(at -> at - cutoffNanos < 0);
  }
}
