package io.ashlar.progress;

import io.ashlar.progress.DependencyProblem.Condition;
import io.ashlar.progress.DependencyProblem.Kind;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Observes a daemon's blocking calls to what it depends on: the age of unfinished ones, and how the
 * latest ones ended. It holds nothing for a healthy, idle dependency. Thread-safe.
 */
public final class Dependencies {
  /** Longer than the back-off of any caller that retries, so a lasting problem stays reported. */
  private static final Duration RETENTION = Duration.ofSeconds(45);

  /** One slow call may be a pause of this process. */
  private static final int SLOW_CALLS_MIN = 2;

  /** Operations are judged separately: a full disk still serves reads. */
  private record Key(Kind kind, String name, String operation) {}

  private record Outcome(DependencyProblem problem, int repeats, long atNanos) {}

  private final LongSupplier nanos;
  private final Set<Call> unfinished = ConcurrentHashMap.newKeySet();
  private final Map<Key, Outcome> bad = new ConcurrentHashMap<>();

  public Dependencies(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** Runs a call. Any exception counts as the dependency's failure. */
  public <T> T call(Kind kind, String name, String operation, Supplier<T> work) {
    try (Call call = begin(kind, name, operation)) {
      try {
        return work.get();
      } catch (RuntimeException failed) {
        call.fail(String.valueOf(failed.getMessage()));
        throw failed;
      }
    }
  }

  public Call begin(Kind kind, String name, String operation) {
    Call call = new Call(new Key(kind, name, operation));
    unfinished.add(call);
    return call;
  }

  public boolean isStalled(Kind kind, String name) {
    return unfinished.stream()
        .anyMatch(it ->
            it.key.kind == kind && it.key.name.equals(name) && kind.isStalled(it.waitNanos()));
  }

  /** The worst problem of each dependency, by kind and name. */
  public List<DependencyProblem> problems() {
    long now = nanos.getAsLong();
    bad.values().removeIf(it -> now - it.atNanos > RETENTION.toNanos());
    Set<DependencyProblem> worst =
        new TreeSet<>(
            Comparator.comparing(DependencyProblem::kind).thenComparing(DependencyProblem::name));
    Stream.concat(
            unfinished.stream()
                .filter(it -> it.key.kind.isStalled(it.waitNanos()))
                .map(it -> it.problem(Condition.STALLED)),
            bad.values().stream()
                .filter(it ->
                    it.problem.condition() == Condition.FAILING || it.repeats >= SLOW_CALLS_MIN)
                .map(Outcome::problem))
        .sorted(
            Comparator.comparing(DependencyProblem::condition)
                .thenComparing(DependencyProblem::duration)
                .reversed())
        .forEachOrdered(worst::add);
    return List.copyOf(worst);
  }

  /** An unfinished call. */
  public final class Call implements AutoCloseable {
    private final Key key;
    private volatile long sinceNanos = nanos.getAsLong();
    private volatile boolean paused;
    private volatile long longestNanos;
    private volatile String failure = "";

    private Call(Key key) {
      this.key = key;
    }

    /** The caller is working, and not waiting for the dependency. */
    public void pause() {
      longestNanos = Math.max(longestNanos, waitNanos());
      paused = true;
    }

    /** Restarts the wait, after a pause or a partial result. */
    public void progress() {
      sinceNanos = nanos.getAsLong();
      paused = false;
    }

    /** An interrupted caller has cancelled the call, which is not the dependency's fault. */
    public void fail(String reason) {
      failure = Thread.currentThread().isInterrupted() ? "" : reason;
    }

    private long waitNanos() {
      return paused ? 0 : nanos.getAsLong() - sinceNanos;
    }

    private DependencyProblem problem(Condition condition) {
      return new DependencyProblem(
          key.kind,
          key.name,
          condition,
          Duration.ofNanos(condition == Condition.STALLED ? waitNanos() : longestNanos),
          failure,
          "");
    }

    @Override
    public void close() {
      pause();
      // The end of a stall is a recovery, and says nothing about the latency from now on.
      boolean slow = key.kind.isSlow(longestNanos) && !key.kind.isStalled(longestNanos);
      if (slow || !failure.isEmpty()) {
        DependencyProblem problem = problem(failure.isEmpty() ? Condition.SLOW : Condition.FAILING);
        bad.compute(
            key,
            (_, old) -> new Outcome(problem, old == null ? 1 : old.repeats + 1, nanos.getAsLong()));
      } else {
        bad.remove(key);
      }
      unfinished.remove(this);
    }
  }
}
