package io.ashlar.controller.metadata;

import com.google.common.hash.HashCode;
import io.ashlar.controller.metadata.ChangeFeed.Change;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.env.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * An indexed in-memory copy of a collection, fed by a watch. Results of this controller's own reads
 * and writes are applied at once (read-your-writes) and stay unconfirmed until the watch delivers
 * them; a watch that fails to do so in time is stale. Thread-safe.
 */
final class RecordCache<T> {
  static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(10);

  private final Function<T, Set<String>> indexTerms;
  private final Clock clock;
  private final Map<String, Versioned<T>> records = new HashMap<>();
  private final Selection<T> everything = new Selection<>();
  private final IdentityHashMap<Predicate<T>, Selection<T>> selections = new IdentityHashMap<>();
  private final ChangeLog<T> changes = new ChangeLog<>();
  private final Map<String, Selection<T>> index = new HashMap<>();
  private final Map<String, Long> unconfirmedSinceNanos = new HashMap<>();

  /** The digests of the stored text that cached records are known to be decoded from. */
  private final Map<String, HashCode> digests = new HashMap<>();

  /** Keep a slow read or a late watch event from resurrecting a deleted record. */
  private final Map<String, Tombstone> tombstones = new HashMap<>();

  private boolean invalid;
  private long highestWatched;

  /** When the watch last went back in revisions, as an informer does while it lists again. */
  private OptionalLong relistedNanos = OptionalLong.empty();

  private record Tombstone(long revision, long atNanos) {}

  /** Records in key order. The list is the same for as long as they are. */
  private static final class Selection<T> {
    private final Map<String, Versioned<T>> sorted = new TreeMap<>();
    private Optional<List<Versioned<T>>> list = Optional.empty();

    void put(Versioned<T> record) {
      sorted.put(record.key(), record);
      list = Optional.empty();
    }

    void remove(String key) {
      if (sorted.remove(key) != null) {
        list = Optional.empty();
      }
    }

    List<Versioned<T>> list() {
      if (list.isEmpty()) {
        list = Optional.of(List.copyOf(sorted.values()));
      }
      return list.get();
    }
  }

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
    Optional<Versioned<T>> old = get(record.key());
    if (old.filter(it -> it.revision() == record.revision() && it.equals(record)).isPresent()) {
      return; // the watch confirms a write
    }
    old.ifPresent(this::unindex);
    records.put(record.key(), record);
    changes.add(
        new Change<>(old.map(Versioned::value), Optional.of(record.value())), clock.nanos());
    everything.put(record);
    for (String term : indexTerms.apply(record.value())) {
      index.computeIfAbsent(term, _ -> new Selection<>()).put(record);
    }
    selections.forEach((condition, selection) -> {
      if (condition.test(record.value())) {
        selection.put(record);
      } else {
        selection.remove(record.key());
      }
    });
  }

  private void remove(String key, long revision) {
    Versioned<T> old = records.remove(key);
    if (old != null) {
      changes.add(new Change<>(Optional.of(old.value()), Optional.empty()), clock.nanos());
      unindex(old);
      everything.remove(key);
      selections.values().forEach(it -> it.remove(key));
    }
    tombstones.put(key, new Tombstone(revision, clock.nanos()));
  }

  private void unindex(Versioned<T> old) {
    digests.remove(old.key());
    for (String term : indexTerms.apply(old.value())) {
      Selection<T> selection = index.get(term);
      selection.remove(old.key());
      if (selection.sorted.isEmpty()) {
        index.remove(term);
      }
    }
  }

  /** In key order. */
  synchronized List<Versioned<T>> all() {
    return everything.list();
  }

  /** The first call with a condition reads all records; changes keep the result current. */
  synchronized List<Versioned<T>> where(Predicate<T> condition) {
    return selections.computeIfAbsent(condition, this::select).list();
  }

  private Selection<T> select(Predicate<T> condition) {
    Selection<T> selection = new Selection<>();
    all().stream().filter(it -> condition.test(it.value())).forEach(selection::put);
    return selection;
  }

  synchronized ChangeLog.Read<T> changesSince(Optional<ChangeLog.Position> last) {
    return changes.since(last);
  }

  synchronized Optional<Versioned<T>> get(String key) {
    return Optional.ofNullable(records.get(key));
  }

  /** The cached record, if decoding this text at this revision would give it. */
  synchronized Optional<Versioned<T>> decodedFrom(String key, long revision, HashCode digest) {
    return get(key).filter(it -> it.revision() == revision && digest.equals(digests.get(key)));
  }

  synchronized void noteDecoded(Versioned<T> record, HashCode digest) {
    if (record.equals(records.get(record.key()))) {
      digests.put(record.key(), digest);
    }
  }

  synchronized List<Versioned<T>> withTerm(String term) {
    Selection<T> selection = index.get(term);
    return selection == null ? List.of() : selection.list();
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
    changes.expire(cutoffNanos);
    return invalid || unconfirmedSinceNanos.values().stream().anyMatch(at -> at - cutoffNanos < 0);
  }
}
