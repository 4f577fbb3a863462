package io.ashlar.controller.platform;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A keyed work queue with bounded concurrency, and exponential backoff with jitter after a failure.
 * Work for one key never overlaps. Thread-safe.
 */
public final class ReconcileLoop implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ReconcileLoop.class);
  private static final int PARALLEL_MAX = 64;
  private static final Duration FAILURE_DELAY_MIN = Duration.ofMillis(100);
  private static final Duration FAILURE_DELAY_MAX = Duration.ofSeconds(10);

  private final String name;
  private final Function<String, Step> work;
  private final Platform platform;
  private final Map<String, String> problems = new ConcurrentHashMap<>();

  // Guarded by this.
  private final Map<String, Lane> lanes = new HashMap<>();
  private final Deque<Lane> queue = new ArrayDeque<>();
  private int running;
  private boolean closed;

  private enum State {
    WAITING,
    QUEUED,
    RUNNING,
    /** Running, and kicked since the step began. */
    RERUN
  }

  /** One key with work. */
  private static final class Lane {
    final String key;
    State state = State.WAITING;
    Platform.Task timer = () -> {};
    Duration failureDelay = FAILURE_DELAY_MIN;

    Lane(String key) {
      this.key = key;
    }
  }

  public ReconcileLoop(String name, Function<String, Step> work, Platform platform) {
    this.name = name;
    this.work = work;
    this.platform = platform;
  }

  /** Enqueues the key, which also ends a delay. */
  public synchronized void kick(String key) {
    if (closed) {
      return;
    }
    Lane lane = lanes.computeIfAbsent(key, Lane::new);
    if (lane.state == State.WAITING) {
      lane.timer.cancel();
      enqueue(lane);
      startSteps();
    } else if (lane.state == State.RUNNING) {
      lane.state = State.RERUN;
    }
  }

  private void enqueue(Lane lane) {
    lane.state = State.QUEUED;
    queue.add(lane);
  }

  private void startSteps() {
    while (!closed && running < PARALLEL_MAX && !queue.isEmpty()) {
      Lane lane = queue.remove();
      lane.state = State.RUNNING;
      running++;
      var _ =
          platform.after(Duration.ZERO, name + "-" + lane.key, () -> finished(lane, step(lane)));
    }
  }

  private Step step(Lane lane) {
    try {
      Step step = work.apply(lane.key);
      lane.failureDelay = FAILURE_DELAY_MIN;
      return step;
    } catch (RuntimeException failed) {
      log.warn("reconcile failed loop={} key={} error={}", name, lane.key, failed.toString());
      log.debug("reconcile failed", failed);
      long millis = lane.failureDelay.toMillis();
      lane.failureDelay = Duration.ofMillis(Math.min(2 * millis, FAILURE_DELAY_MAX.toMillis()));
      long jitter = Math.floorMod(platform.rng().nextLong(), millis + 1);
      return Step.after(Duration.ofMillis(millis + jitter), "%s", failed.getMessage());
    }
  }

  private synchronized void finished(Lane lane, Step step) {
    running--;
    switch (step) {
      case Step.Done _ -> problems.remove(lane.key);
      case Step.After after when after.problem().isEmpty() -> problems.remove(lane.key);
      case Step.After after -> problems.put(lane.key, after.problem());
      case Step.Again _ -> {}
    }
    if (lane.state == State.RERUN || step instanceof Step.Again) {
      enqueue(lane);
    } else if (step instanceof Step.After after && !closed) {
      lane.state = State.WAITING;
      lane.timer = platform.after(after.delay(), name + "-timer", () -> kick(lane.key));
    } else {
      lanes.remove(lane.key);
    }
    startSteps();
  }

  /** What the work for this key is waiting for, if it is. */
  public Optional<String> problem(String key) {
    return Optional.ofNullable(problems.get(key));
  }

  /** The same for all keys. */
  public Map<String, String> problems() {
    return Map.copyOf(problems);
  }

  /** Steps that are running finish. */
  @Override
  public synchronized void close() {
    closed = true;
    lanes.values().forEach(lane -> lane.timer.cancel());
  }
}
