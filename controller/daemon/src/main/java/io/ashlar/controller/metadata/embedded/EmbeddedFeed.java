package io.ashlar.controller.metadata.embedded;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.controller.metadata.ClusterStore.Change;
import io.ashlar.controller.metadata.ClusterStore.Collection;
import io.ashlar.controller.metadata.ClusterStore.Subscription;
import io.ashlar.controller.metadata.ClusterStore.Watcher;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last changes in memory, and who wants to hear of them. Watchers run on one thread, in order.
 */
final class EmbeddedFeed implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(EmbeddedFeed.class);

  /** A volume with a thousand snapshots has a record of 100 kB, which changes with each of them. */
  static final long CHARACTERS_KEPT = 8L << 20;

  private final int kept;
  private final ExecutorService teller =
      Executors.newSingleThreadExecutor(Thread.ofVirtual().name("store-watch").factory());

  @GuardedBy("this")
  private final Deque<Told> recent = new ArrayDeque<>();

  /** Of the values in {@code recent}. */
  @GuardedBy("this")
  private long characters;

  @GuardedBy("this")
  private final List<Subscriber> subscribers = new ArrayList<>();

  @GuardedBy("this")
  private long subscriptions;

  /** Every change after this revision is in {@code recent}. */
  @GuardedBy("this")
  private long completeSince;

  private record Told(Collection collection, Change change) {
    int characters() {
      return change.entry().map(entry -> entry.value().length()).orElse(0);
    }
  }

  private record Subscriber(long number, Collection collection, Watcher watcher) {}

  EmbeddedFeed(int kept, long revision) {
    this.kept = kept;
    this.completeSince = revision;
  }

  synchronized void publish(Collection collection, Change change) {
    Told added = new Told(collection, change);
    recent.addLast(added);
    characters += added.characters();
    while (recent.size() > kept || characters > CHARACTERS_KEPT) {
      Told forgotten = recent.removeFirst();
      characters -= forgotten.characters();
      completeSince = forgotten.change().revision();
    }
    for (Subscriber subscriber : subscribers) {
      if (subscriber.collection() == collection) {
        tell(() -> subscriber.watcher().changed(change));
      }
    }
  }

  synchronized Subscription subscribe(Collection collection, long fromRevision, Watcher watcher) {
    if (fromRevision < completeSince) {
      tell(watcher::missed);
    }
    for (Told told : recent) {
      if (told.collection() == collection && told.change().revision() > fromRevision) {
        tell(() -> watcher.changed(told.change()));
      }
    }
    Subscriber subscriber = new Subscriber(++subscriptions, collection, watcher);
    subscribers.add(subscriber);
    return () -> unsubscribe(subscriber);
  }

  private synchronized void unsubscribe(Subscriber subscriber) {
    subscribers.removeIf(each -> each.number() == subscriber.number());
  }

  private void tell(Runnable what) {
    teller.execute(() -> {
      try {
        what.run();
      } catch (RuntimeException failed) {
        log.error("watcher failed", failed);
      }
    });
  }

  @Override
  public void close() {
    teller.shutdown();
  }
}
