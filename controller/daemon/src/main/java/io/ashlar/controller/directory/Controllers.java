package io.ashlar.controller.directory;

import io.ashlar.controller.metadata.ClusterStore.StoreException;
import io.ashlar.controller.metadata.Records;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.Periodic;
import io.ashlar.controller.platform.Platform;
import io.ashlar.controller.state.ControllerRecord;
import io.ashlar.env.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The controllers on one store, each of which keeps a record of itself beating. Whether another one
 * is there is told by its record changing, not by its clock. While the store is away the last list
 * stands: nodes go on talking to whoever answers.
 */
public final class Controllers implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Controllers.class);
  private static final Duration BEAT = Duration.ofSeconds(5);
  private static final Duration GONE = Duration.ofSeconds(20);

  private final Records<ControllerRecord> records;
  private final ControllerRecord self;
  private final Clock clock;
  private final Map<String, Seen> seen = new ConcurrentSkipListMap<>();
  private volatile Optional<Periodic> timer = Optional.empty();
  private volatile List<String> addresses;

  private volatile boolean storeResponds = true;

  private record Seen(long revision, long atNanos) {}

  public Controllers(Records<ControllerRecord> records, ControllerRecord self, Clock clock) {
    this.records = records;
    this.self = self;
    this.clock = clock;
    this.addresses = List.of(self.address());
  }

  public Controllers start(Platform platform) {
    timer = Optional.of(new Periodic(platform));
    timer.get().every(BEAT, "presence", this::beat);
    return this;
  }

  /** Where the living ones listen, this one included. */
  public List<String> addresses() {
    return addresses;
  }

  /** Whether the last beat reached the metadata store. */
  public boolean storeResponds() {
    return storeResponds;
  }

  /** Tests may call it instead of {@link #start}. */
  void beat() {
    try {
      announce();
      look();
      storeResponds = true;
    } catch (StoreException away) {
      if (storeResponds) {
        log.warn(
            "the metadata store does not respond, nodes turn to other controllers error={}",
            away.getMessage());
      }
      storeResponds = false;
    } catch (RuntimeException failed) {
      log.warn("presence not told", failed);
    }
  }

  private void announce() {
    boolean known =
        records
            .update(self.name(), old -> self.address().equals(old.address()) ? old.next() : self)
            .isPresent();
    if (!known) {
      var _ = records.create(self.name(), self);
    }
  }

  private void look() {
    long now = clock.nanos();
    List<Versioned<ControllerRecord>> all = records.list();
    for (Versioned<ControllerRecord> record : all) {
      seen.compute(
          record.key(),
          (key, old) ->
              old != null && old.revision() == record.revision()
                  ? old
                  : new Seen(record.revision(), now));
    }
    seen.keySet().retainAll(all.stream().map(Versioned::key).toList());
    addresses =
        all.stream()
            .filter(record -> isAlive(record, now))
            .map(record -> record.value().address())
            .toList();
    all.stream().filter(record -> !isAlive(record, now)).forEach(this::forget);
  }

  private boolean isAlive(Versioned<ControllerRecord> record, long nowNanos) {
    return nowNanos - seen.get(record.key()).atNanos() < GONE.toNanos();
  }

  /** Nothing if it beats after all. */
  private void forget(Versioned<ControllerRecord> record) {
    if (records.delete(record)) {
      log.info("controller is gone name={}", record.key());
    }
  }

  /** Ends in order: the others need not wait to see that this one is gone. */
  @Override
  public void close() {
    timer.ifPresent(Periodic::close);
    try {
      Optional<Versioned<ControllerRecord>> own = records.get(self.name());
      own.ifPresent(this::forget);
    } catch (StoreException away) {
      log.debug("presence not taken back", away);
    }
  }
}
