package io.ashlar.controller.metadata;

import com.google.common.collect.Comparators;
import io.ashlar.controller.metadata.ClusterStore.Collection;
import io.ashlar.controller.metadata.ClusterStore.StoreException;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.Periodic;
import io.ashlar.controller.platform.Platform;
import io.ashlar.controller.state.StoreAge;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Advances the metadata store's age, and starts a new era when a node proves that the store was
 * restored from a backup. Every controller has one; they work on the same record. Thread-safe.
 */
public final class StoreClock implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(StoreClock.class);
  private static final String KEY = "age";

  /** A younger backup has the present age, and only the replicas' epochs can reveal it. */
  private static final Duration TICK = Duration.ofSeconds(10);

  private final Records<StoreAge> records;
  private volatile Optional<Periodic> timer = Optional.empty();
  private volatile StoreAge now;
  private final AtomicReference<StoreAge> witnessed = new AtomicReference<>(StoreAge.ZERO);

  /** Blocks until the store has answered. */
  public StoreClock(ClusterStore store) {
    records = new Records<>(store, Collection.CLUSTER, StoreAge.class);
    var _ = records.create(KEY, StoreAge.ZERO);
    now = records.get(KEY).map(Versioned::value).orElse(StoreAge.ZERO);
  }

  public StoreClock start(Platform platform) {
    timer = Optional.of(new Periodic(platform));
    timer.get().every(TICK, "store-clock", this::tick);
    return this;
  }

  /** A restored store that aged while the nodes are down would catch up with what they know. */
  void tick() {
    try {
      change(stored ->
          now.compareTo(stored) > 0
              ? stored.restored(now)
              : isWitnessed(stored) ? stored.next() : stored);
    } catch (StoreException away) {
      log.debug("store age not noted error={}", away.getMessage());
    } catch (RuntimeException failed) {
      log.warn("store age not noted error={}", failed.toString());
    }
  }

  /**
   * Ticks now. Once the result {@link #isWitnessed}, a restore of any earlier backup is detected.
   */
  public StoreAge advance() {
    change(stored -> now.compareTo(stored) > 0 ? stored.restored(now) : stored.next());
    return now;
  }

  /** A record that was verified in this era has proved outdated. Starts the next era, once. */
  public void refute(int era) {
    change(stored -> stored.era() > era ? stored : stored.restored(now));
  }

  /** Compares the stored age with the highest that this process has seen, without a tick. */
  public void verify() {
    StoreAge known = now; // before the read, which a concurrent tick would otherwise contradict
    change(stored -> known.compareTo(stored) > 0 ? stored.restored(known) : stored);
  }

  /** An operator says that the store was restored. Returns the new era. */
  public int declareRestore() {
    change(stored -> stored.restored(now));
    return now.era();
  }

  /** Whether a node has reported this age or a higher one. */
  public boolean isWitnessed(StoreAge age) {
    return witnessed.get().compareTo(age) >= 0;
  }

  private void change(UnaryOperator<StoreAge> change) {
    Optional<StoreAge> changed = records.update(KEY, change).map(Versioned::value);
    changed.ifPresent(this::learn);
    if (changed.isEmpty()) {
      // From a backup of before there was one; next time it is found to be too young.
      var _ = records.create(KEY, StoreAge.ZERO);
    }
  }

  private synchronized void learn(StoreAge stored) {
    if (stored.era() > now.era()) {
      log.warn(
          "the store was restored from a backup: every volume's copies are asked before it is used"
              + " again era={}",
          stored.era());
    }
    now = stored.compareTo(now) > 0 ? stored : now;
  }

  public StoreAge age() {
    return now;
  }

  /**
   * Somebody was told that the store is as old as that.
   *
   * @return false if it does not answer, though it looks restored: to be told again
   */
  public boolean heardOf(StoreAge heard) {
    if (heard.compareTo(now) > 0) {
      try {
        change(stored -> heard.compareTo(stored) > 0 ? stored.restored(heard) : stored);
      } catch (StoreException away) {
        log.debug("store age not compared error={}", away.getMessage());
        return false;
      }
    }
    witnessed.accumulateAndGet(heard, Comparators::max);
    return true;
  }

  @Override
  public void close() {
    timer.ifPresent(Periodic::close);
  }
}
