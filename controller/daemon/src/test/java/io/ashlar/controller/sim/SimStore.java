package io.ashlar.controller.sim;

import io.ashlar.controller.metadata.ClusterStore;
import io.ashlar.controller.metadata.ClusterStore.Change;
import io.ashlar.controller.metadata.ClusterStore.Collection;
import io.ashlar.controller.metadata.ClusterStore.Entry;
import io.ashlar.controller.metadata.ClusterStore.Subscription;
import io.ashlar.controller.metadata.ClusterStore.Watcher;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** A metadata store with late watches, outages, lost responses, backups and restores. */
final class SimStore {
  record Backup(Map<Collection, SortedMap<String, Entry>> data, long revision) {}

  private final Random random;
  private final Map<Collection, SortedMap<String, Entry>> data = new EnumMap<>(Collection.class);
  private final List<Watch> watches = new ArrayList<>();
  private long revision;

  boolean down;

  /** The share of requests that fail; half of the failed writes take effect. */
  double failureRate;

  /** Runs before a write, so that others can win the race. */
  Runnable beforeWrite = () -> {};

  /** Checks what a write has stored, which the next write may replace within the same round. */
  Runnable afterWrite = () -> {};

  long reads;
  long listedEntries;
  final Set<Collection> listed = EnumSet.noneOf(Collection.class);
  long writes;

  /** Writes other than the controllers' own heartbeats and the progress of the nodes' logs. */
  long changes;

  SimStore(Random random) {
    this.random = random;
    for (Collection collection : Collection.values()) {
      data.put(collection, new TreeMap<>());
    }
  }

  SortedMap<String, Entry> entries(Collection collection) {
    return data.get(collection);
  }

  Backup backup() {
    Map<Collection, SortedMap<String, Entry>> copy = new EnumMap<>(Collection.class);
    data.forEach((collection, entries) -> copy.put(collection, new TreeMap<>(entries)));
    return new Backup(copy, revision);
  }

  /** No controller may be running. */
  void restore(Backup backup) {
    backup.data.forEach((collection, entries) -> data.put(collection, new TreeMap<>(entries)));
    revision = backup.revision;
  }

  /** As if the backup had been taken since the last tick of the store's age. */
  void restoreKeepingAge(Backup backup) {
    Entry age = data.get(Collection.CLUSTER).get("age");
    restore(backup);
    put(Collection.CLUSTER, age.key(), age.value());
  }

  long put(Collection collection, String key, String value) {
    Entry entry = new Entry(key, value, ++revision);
    Entry old = data.get(collection).put(key, entry);
    changed(collection, new Change(key, Optional.of(entry), revision));
    changes -=
        collection == Collection.NODES && old != null && isLogProgress(old.value(), value) ? 1 : 0;
    return revision;
  }

  /** It lasts for as long as a pod writes. */
  private static boolean isLogProgress(String before, String after) {
    String positions = "\"(lsn|sequence)\":\"?[0-9]+|,\"flushes\":\\[[^]]*]";
    return !before.equals(after)
        && before.replaceAll(positions, "").equals(after.replaceAll(positions, ""));
  }

  private void changed(Collection collection, Change change) {
    writes++;
    changes += collection == Collection.CLUSTER || collection == Collection.CONTROLLERS ? 0 : 1;
    dropDeadWatches();
    watches.stream()
        .filter(watch -> watch.collection == collection)
        .forEach(watch -> watch.add(change));
  }

  void dropDeadWatches() {
    watches.removeIf(watch -> !watch.process.alive);
  }

  private void request() {
    if (down || (failureRate > 0 && random.nextDouble() < failureRate / 2)) {
      throw new ClusterStore.StoreException("the store does not respond", null);
    }
  }

  private <T> T write(Supplier<T> change) {
    beforeWrite.run();
    request();
    T result = change.get();
    afterWrite.run();
    request();
    return result;
  }

  ClusterStore connect(EventLoop.ProcessPlatform process) {
    return new Client(process);
  }

  private final class Watch {
    final EventLoop.ProcessPlatform process;
    final Collection collection;
    final Watcher watcher;
    final Deque<Change> pending = new ArrayDeque<>();

    Watch(EventLoop.ProcessPlatform process, Collection collection, Watcher watcher) {
      this.process = process;
      this.collection = collection;
      this.watcher = watcher;
    }

    void add(Change change) {
      if (pending.isEmpty()) {
        process.after(
            Duration.ofMillis(random.nextInt(10) == 0 ? 1 : 0), "store-watch", this::deliver);
      }
      pending.add(change);
    }

    void deliver() {
      while (!pending.isEmpty() && watches.contains(this)) {
        watcher.changed(pending.remove());
      }
    }
  }

  private final class Client implements ClusterStore {
    private final EventLoop.ProcessPlatform process;

    Client(EventLoop.ProcessPlatform process) {
      this.process = process;
    }

    @Override
    public Optional<Entry> get(Collection collection, String key) {
      request();
      reads++;
      return Optional.ofNullable(data.get(collection).get(key));
    }

    @Override
    public Listing list(Collection collection) {
      request();
      reads++;
      listed.add(collection);
      listedEntries += data.get(collection).size();
      return new Listing(List.copyOf(data.get(collection).values()), revision);
    }

    private long revisionOf(Collection collection, String key) {
      Entry entry = data.get(collection).get(key);
      return entry == null ? 0 : entry.revision();
    }

    @Override
    public OptionalLong create(Collection collection, String key, String value) {
      return compareAndSet(collection, key, 0, value);
    }

    @Override
    public OptionalLong compareAndSet(
        Collection collection, String key, long expected, String value) {
      return write(() ->
          revisionOf(collection, key) == expected
              ? OptionalLong.of(put(collection, key, value))
              : OptionalLong.empty());
    }

    @Override
    public boolean delete(Collection collection, String key, long expected) {
      return write(() -> {
        boolean matches = revisionOf(collection, key) == expected;
        if (matches) {
          data.get(collection).remove(key);
          changed(collection, new Change(key, Optional.empty(), ++revision));
        }
        return matches;
      });
    }

    @Override
    public Subscription watch(Collection collection, long fromRevision, Watcher watcher) {
      Violation.require(fromRevision == revision, "the model has no history to watch from");
      Watch watch = new Watch(process, collection, watcher);
      watches.add(watch);
      return () -> watches.remove(watch);
    }

    @Override
    public void close() {}
  }
}
