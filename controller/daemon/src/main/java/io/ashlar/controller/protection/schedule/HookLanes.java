package io.ashlar.controller.protection.schedule;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.ashlar.controller.platform.Platform;
import io.ashlar.controller.state.RefusedException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs each snapshot that has hooks on a thread of its own, so that a hook which hangs delays no
 * other namespace. Thread-safe.
 */
public final class HookLanes {
  private static final Logger log = LoggerFactory.getLogger(HookLanes.class);
  private static final Duration POLL = Duration.ofSeconds(1);

  /** Bounds how many paused applications queue for their snapshots. */
  private static final int PER_NAMESPACE_MAX = 8;

  private final Platform platform;
  private final BooleanSupplier leads;
  private final Set<String> running = ConcurrentHashMap.newKeySet();
  private final Multiset<String> admitted = HashMultiset.create();

  public HookLanes(Platform platform, BooleanSupplier leads) {
    this.platform = platform;
    this.leads = leads;
  }

  boolean isRunning(String key) {
    return running.contains(key);
  }

  /** Repeats the work until it returns true or throws. */
  Lane start(String key, String namespace, BooleanSupplier work) {
    running.add(key);
    Lane lane = new Lane(key, namespace, work);
    lane.stepAfter(Duration.ZERO);
    return lane;
  }

  private synchronized boolean admit(String namespace) {
    return admitted.count(namespace) < PER_NAMESPACE_MAX && admitted.add(namespace);
  }

  private synchronized void release(String namespace) {
    admitted.remove(namespace);
  }

  final class Lane {
    private final String key;
    private final String namespace;
    private final BooleanSupplier work;
    private boolean hasSlot;
    private volatile Optional<RuntimeException> failure = Optional.empty();

    private Lane(String key, String namespace, BooleanSupplier work) {
      this.key = key;
      this.namespace = namespace;
      this.work = work;
    }

    /** Once it no longer runs: throws what its work has thrown. */
    void requireSuccess() {
      if (failure.isPresent()) {
        throw failure.get();
      }
    }

    private void stepAfter(Duration delay) {
      var _ = platform.after(delay, "hooks-" + key, this::step);
    }

    private void step() {
      try {
        if (!leads.getAsBoolean()) {
          throw new RefusedException(RefusedException.Kind.UNREACHABLE, "the leader has changed");
        }
        hasSlot = hasSlot || admit(namespace);
        if (!hasSlot || !work.getAsBoolean()) {
          stepAfter(POLL);
          return;
        }
      } catch (RuntimeException failed) {
        log.info(
            "scheduled snapshot had a problem lane={} reason=\"{}\"", key, failed.getMessage());
        failure = Optional.of(failed);
      }
      if (hasSlot) {
        release(namespace);
      }
      running.remove(key);
    }
  }
}
