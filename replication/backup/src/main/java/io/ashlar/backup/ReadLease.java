package io.ashlar.backup;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an open backup from being pruned: see "Open backups" in docs/internals/backup-format.md.
 * Take it before checking that the backup exists. Thread-safe.
 */
public final class ReadLease implements AutoCloseable {
  public static final Duration LIFE = Duration.ofMinutes(15);
  private static final Duration RENEWAL = Duration.ofMinutes(3);
  private static final Logger LOG = LoggerFactory.getLogger(ReadLease.class);
  private static final String FOLDER = "leases/";

  private final ObjectStore store;
  private final String backup;
  private final ScheduledExecutorService timer;

  /** The newest two: a listing that overlaps a renewal then cannot miss both. */
  private final Deque<String> keys = new ConcurrentLinkedDeque<>();

  public ReadLease(ObjectStore store, String backup) {
    this.store = store;
    this.backup = backup;
    keys.add(write(store, backup));
    timer =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("backup-lease").daemon().factory());
    var _ =
        timer.scheduleWithFixedDelay(
            this::renew, RENEWAL.toSeconds(), RENEWAL.toSeconds(), TimeUnit.SECONDS);
  }

  /** The ids of the backups with a lease at this time. */
  public static Set<String> holders(ObjectStore store, Instant now) {
    return scan(store, now, _ -> {});
  }

  /** As {@link #holders}, and deletes the leases that have expired. */
  public static Set<String> expire(ObjectStore store, Instant now) {
    return scan(store, now, key -> remove(store, key));
  }

  /** Reads the storage's clock from a new lease that names no backup. */
  public static Instant storageTime(ObjectStore store) {
    String key = write(store, "clock");
    List<Instant> times = new ArrayList<>();
    store.list(key, it -> times.add(it.modified()));
    remove(store, key);
    return times.stream()
        .findFirst()
        .orElseThrow(
            () -> BackupException.retryable("the target does not list the new object %s", key));
  }

  private static Set<String> scan(ObjectStore store, Instant now, Consumer<String> expired) {
    Set<String> held = new HashSet<>();
    store.list(
        FOLDER,
        lease -> {
          if (lease.modified().plus(LIFE).isAfter(now)) {
            held.add(lease.key().substring(FOLDER.length()).split("\\.", 2)[0]);
          } else {
            expired.accept(lease.key());
          }
        });
    return held;
  }

  /** A new name each time, because a bucket's retention may refuse an overwrite. */
  private static String write(ObjectStore store, String backup) {
    String next = FOLDER + backup + "." + UUID.randomUUID();
    store.put(next, ByteBuffer.wrap(new byte[] {'{', '}'}));
    return next;
  }

  private void renew() {
    try {
      keys.add(write(store, backup));
      if (keys.size() > 2) {
        remove(store, keys.remove());
      }
    } catch (BackupException failed) {
      LOG.warn("event=lease_not_renewed backup={} reason=\"{}\"", backup, failed.getMessage());
    }
  }

  private static void remove(ObjectStore store, String key) {
    try {
      store.delete(key);
    } catch (BackupException failed) {
      LOG.warn("event=lease_not_removed reason=\"{}\"", failed.getMessage());
    }
  }

  @Override
  public void close() {
    timer.close();
    keys.forEach(key -> remove(store, key));
  }
}
