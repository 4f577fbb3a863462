package io.ashlar.controller.metadata;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one thread of a watch, on which its watcher is told of changes in their order, and on which
 * the watch is opened again. After {@link #close} nothing is begun. Any thread, except for {@link
 * #tell}.
 */
public final class WatchThread implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(WatchThread.class);
  private static final Duration AGAIN = Duration.ofMillis(500);

  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().name("store-watch").factory());

  @GuardedBy("this")
  private boolean closed;

  /** Runs something after all that was asked for before. */
  public synchronized void run(Runnable task) {
    if (!closed) {
      thread.execute(task);
    }
  }

  /** Tries something again in half a second to a whole one: others were cut off as well. */
  public synchronized void again(Runnable task) {
    if (!closed) {
      long millis = AGAIN.toMillis();
      var _ =
          thread.schedule(
              task, millis + ThreadLocalRandom.current().nextLong(millis), TimeUnit.MILLISECONDS);
    }
  }

  /** Calls the watcher, whose failures are its own. On this thread only. */
  public void tell(Runnable watcher) {
    try {
      watcher.run();
    } catch (RuntimeException failed) {
      log.error("watcher failed", failed);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    thread.shutdownNow();
  }
}
