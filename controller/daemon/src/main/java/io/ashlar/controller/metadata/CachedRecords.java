package io.ashlar.controller.metadata;

import io.ashlar.controller.metadata.ClusterStore.Entry;
import io.ashlar.controller.metadata.ClusterStore.Subscription;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.state.Indexed;
import io.ashlar.env.Clock;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reads of a collection that may lag behind other controllers' writes. They serve scans and
 * reports; whatever deletes data uses the consistent reads of {@link Records}. Until {@link #load},
 * every read goes to the store. Thread-safe.
 */
public final class CachedRecords<T> implements AutoCloseable {
  /** Bounds the effect of a watch that hangs while this controller reads and writes nothing. */
  private static final Duration RELOAD_INTERVAL = Duration.ofMinutes(10);

  private final Records<T> records;
  private final List<Consumer<String>> listeners = new CopyOnWriteArrayList<>();
  private volatile Optional<Loaded<T>> loaded = Optional.empty();

  private record Loaded<T>(RecordCache<T> cache, Subscription watch, Clock clock, long atNanos) {}

  CachedRecords(Records<T> records) {
    this.records = records;
  }

  /** Fills the cache and keeps it current from now on. Blocks. */
  public synchronized CachedRecords<T> load(Clock clock) {
    RecordCache<T> cache = new RecordCache<>(CachedRecords::terms, clock);
    Subscription watch = records.mirror(new Feed(cache));
    cache.filled();
    Optional<Loaded<T>> before = loaded;
    before.ifPresent(old -> old.watch().close());
    loaded = Optional.of(new Loaded<>(cache, watch, clock, clock.nanos()));
    before.ifPresent(old -> reportDifferences(old.cache(), cache));
    return this;
  }

  /** During the reload, listeners still read the old cache, and heard of no deletion. */
  private void reportDifferences(RecordCache<T> old, RecordCache<T> now) {
    Stream.concat(old.all().stream(), now.all().stream())
        .map(Versioned::key)
        .filter(key ->
            !old.get(key).map(Versioned::revision).equals(now.get(key).map(Versioned::revision)))
        .forEach(key -> listeners.forEach(listener -> listener.accept(key)));
  }

  /** Whether {@link #onChange} reports changes. */
  public boolean isLoaded() {
    return loaded.isPresent();
  }

  /** Has the next {@link #reloadIfStale} rebuild the cache. */
  public void invalidate() {
    cache().ifPresent(RecordCache::invalidate);
  }

  /** To be called periodically. If the store is unavailable, the old content stays. */
  public synchronized void reloadIfStale() {
    loaded
        .filter(it ->
            it.cache().checkStale()
                || it.clock().nanos() - it.atNanos() > RELOAD_INTERVAL.toNanos())
        .ifPresent(it -> load(it.clock()));
  }

  /** All readable records, in key order. */
  public List<Versioned<T>> all() {
    return cache().map(RecordCache::all).orElseGet(records::list);
  }

  /**
   * Like {@link Records#listFor}, as far as the watch has delivered.
   *
   * @throws UnreadableRecordException if an unreadable record may mention the value in that field
   */
  public List<Versioned<T>> allFor(String field, String value) {
    List<Versioned<T>> readable = all();
    for (UnreadableRecord record : records.unreadable()) {
      if (record.mayMention(field, value)) {
        throw new UnreadableRecordException(record);
      }
    }
    return readable;
  }

  public List<T> values() {
    return all().stream().map(Versioned::value).toList();
  }

  public Optional<Versioned<T>> get(String key) {
    return cache().map(cache -> cache.get(key)).orElseGet(() -> records.get(key));
  }

  /**
   * The records that meet a condition, in key order, at a cost that follows their number.
   *
   * @param condition a constant, since the cache keeps an index for each instance. It depends on
   *     the record alone, and never throws.
   */
  public List<Versioned<T>> where(Predicate<T> condition) {
    return cache()
        .map(cache -> cache.where(condition))
        .orElseGet(() -> all().stream().filter(it -> condition.test(it.value())).toList());
  }

  /** A new feed, which needs no closing. */
  public ChangeFeed<T> changeFeed() {
    return new ChangeFeed<>() {
      private Optional<ChangeLog.Position> position = Optional.empty();

      @Override
      public Optional<List<ChangeFeed.Change<T>>> poll() {
        Optional<ChangeLog.Read<T>> read = cache().map(it -> it.changesSince(position));
        position = read.map(ChangeLog.Read::next);
        return read.flatMap(ChangeLog.Read::changes);
      }
    };
  }

  /** The records that have this {@linkplain Indexed index term}. */
  public List<Versioned<T>> withTerm(String term) {
    return cache()
        .map(cache -> cache.withTerm(term))
        .orElseGet(() -> all().stream().filter(it -> terms(it.value()).contains(term)).toList());
  }

  /**
   * Like {@link #withTerm}, but reflects every write by any controller that precedes {@code
   * record}. Empty until the watch has delivered that record.
   */
  public Optional<List<Versioned<T>>> withTermAsOf(Versioned<T> record, String term) {
    return cache().flatMap(cache -> cache.withTermAsOf(record, term));
  }

  private static Set<String> terms(Object record) {
    if (!(record instanceof Indexed indexed)) {
      return new HashSet<>();
    }
    Set<String> secondary = indexed.secondaryTerms();
    if (secondary.isEmpty()) {
      return indexed.indexTerms();
    }
    Set<String> all = new HashSet<>(secondary);
    all.addAll(indexed.indexTerms());
    return all;
  }

  /** Calls the listener, which must not block, with the key of each changed or deleted record. */
  public Subscription onChange(Consumer<String> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  Optional<RecordCache<T>> cache() {
    return loaded.map(Loaded::cache);
  }

  @Override
  public synchronized void close() {
    loaded.ifPresent(old -> old.watch().close());
    loaded = Optional.empty();
  }

  private final class Feed implements ClusterStore.Mirror {
    private final RecordCache<T> cache;

    Feed(RecordCache<T> cache) {
      this.cache = cache;
    }

    @Override
    public void put(Entry entry) {
      records
          .tryRead(entry)
          .ifPresentOrElse(cache::watched, () -> cache.watchedRemoval(entry.key()));
      listeners.forEach(listener -> listener.accept(entry.key()));
    }

    @Override
    public void remove(String key) {
      cache.watchedRemoval(key);
      records.forgetUnreadable(key);
      listeners.forEach(listener -> listener.accept(key));
    }

    @Override
    public void invalidate() {
      cache.invalidate();
    }
  }
}
