package io.ashlar.controller;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs tasks at fixed intervals, each on its own virtual thread, until closed. */
final class Periodic implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Periodic.class);

  private final List<ScheduledExecutorService> timers = new CopyOnWriteArrayList<>();
  private final List<Runnable> cleanups = new CopyOnWriteArrayList<>();

  /** A failed run is retried at the next interval; a repeated failure is logged once. */
  void every(Duration interval, String name, Runnable task) {
    ScheduledExecutorService timer =
        Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().name(name).factory());
    timers.add(timer);
    AtomicReference<String> lastFailure = new AtomicReference<>("");
    Runnable guarded =
        () -> {
          try {
            task.run();
            lastFailure.set("");
          } catch (RuntimeException failed) {
            if (!lastFailure.getAndSet(failed.toString()).equals(failed.toString())
                && !timer.isShutdown()) {
              log.warn("periodic task failed task={} error={}", name, failed.toString());
            }
          }
        };
    var _ = timer.scheduleWithFixedDelay(guarded, 0, interval.toMillis(), TimeUnit.MILLISECONDS);
  }

  void onClose(Runnable cleanup) {
    cleanups.add(cleanup);
  }

  @Override
  public void close() {
    timers.forEach(ScheduledExecutorService::shutdownNow);
    cleanups.forEach(Runnable::run);
  }
}
