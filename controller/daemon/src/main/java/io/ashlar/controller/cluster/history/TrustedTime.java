package io.ashlar.controller.cluster.history;

import io.ashlar.controller.metadata.ClusterStore;
import io.ashlar.controller.metadata.Records;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.ClusterTime;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.model.StoredAs;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the last trusted time in the metadata store, so that a controller that starts under a wrong
 * clock does not trust it. Every controller has one; they work on the same record. Thread-safe.
 */
public final class TrustedTime {
  private static final Logger log = LoggerFactory.getLogger(TrustedTime.class);

  public static final Duration STEP_INTERVAL = Duration.ofSeconds(10);

  private static final Duration SAVE_INTERVAL = Duration.ofMinutes(5);
  private static final String KEY = "time";

  record Saved(@StoredAs(value = "millis", omitEmpty = true) Long millis) {}

  private final Records<Saved> records;
  private final ClusterTime time;

  // Confined to the thread that calls step().
  private OptionalLong savedNanos = OptionalLong.empty();

  /** Blocks until the store has responded. */
  public TrustedTime(ClusterStore store, IntPredicate levelReached, ClusterTime time) {
    this.records = new Records<>(store, ClusterStore.Collection.CLUSTER, Saved.class, levelReached);
    this.time = time;
    records.get(KEY).ifPresent(it -> time.resumeFrom(it.value().millis()));
  }

  /** Call it once the nodes' clocks are known. */
  public void step() {
    boolean due =
        savedNanos.isEmpty() || time.nanos() - savedNanos.getAsLong() >= SAVE_INTERVAL.toNanos();
    if (!(due || time.needsConfirmation())) {
      return;
    }
    Optional<Versioned<Saved>> stored = records.get(KEY);
    if (stored.isPresent()
        && time.needsConfirmation()
        && time.isNear(stored.get().value().millis())) {
      time.resumeFrom(stored.get().value().millis()); // confirmed through another controller
    }
    OptionalLong trusted = time.trustedMillis();
    if (due && trusted.isPresent() && save(stored, trusted.getAsLong())) {
      savedNanos = OptionalLong.of(time.nanos());
    }
  }

  /** False after a lost race. */
  private boolean save(Optional<Versioned<Saved>> stored, long millis) {
    Saved next = new Saved(millis);
    return (stored.isPresent() ? records.swap(stored.get(), next) : records.create(KEY, next))
        .isPresent();
  }

  /** An operator says that the cluster's clocks are right. Returns their time. */
  public Instant confirm() {
    Optional<String> disagreement = time.disagreementWithNodes();
    if (disagreement.isPresent()) {
      throw new RefusedException(
          RefusedException.Kind.WRONG_STATE, "%s: correct the clocks first", disagreement.get());
    }
    long now = time.epochMillis();
    while (!save(records.get(KEY), now)) {
      log.debug("another controller has saved the time");
    }
    time.resumeFrom(now);
    log.info("time confirmed time={}", Instant.ofEpochMilli(now));
    return Instant.ofEpochMilli(now);
  }
}
