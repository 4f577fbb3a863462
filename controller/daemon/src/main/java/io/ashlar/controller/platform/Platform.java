package io.ashlar.controller.platform;

import io.ashlar.env.Clock;
import io.ashlar.env.Rng;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The only source of time, randomness and concurrency for services and reconcilers. Thread-safe.
 */
public interface Platform extends Clock {
  Platform SYSTEM = new SystemPlatform();

  /** A scheduled task. */
  interface Task {
    /** Drops the task if it has not started, and otherwise interrupts it. */
    void cancel();
  }

  /** Wall-clock time, which may jump. Intervals use {@link #nanos}. */
  long epochMillis();

  /** Identities come from here, so it must not repeat in another process. */
  Rng rng();

  /** Runs a task on a thread of its own, never inside this call. The task may block. */
  Task after(Duration delay, String name, Runnable task);

  /**
   * Runs blocking calls concurrently.
   *
   * @param enough ends the wait at the first such result, and cancels the other calls
   * @return the results in order of completion
   */
  <T> List<T> concurrently(List<Supplier<T>> calls, Predicate<T> enough);
}
