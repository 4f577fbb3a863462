package io.ashlar.node;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the daemon gracefully when the JVM exits. A daemon serves I/O before its start is complete,
 * so the hook waits for a start that is in progress. Thread-safe.
 */
final class ShutdownHook implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(ShutdownHook.class);

  private final Duration startTimeout;
  private final CompletableFuture<Runnable> stop = new CompletableFuture<>();
  private final CountDownLatch ended = new CountDownLatch(1);

  ShutdownHook(Duration startTimeout) {
    this.startTimeout = startTimeout;
  }

  void install() {
    try {
      Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().name("shutdown").unstarted(this));
    } catch (IllegalStateException exiting) {
      LOG.info("event=stopped_while_starting"); // the controllers must not hear of a failed start
    }
  }

  void started(Runnable stopDaemon) {
    stop.complete(stopDaemon);
  }

  /** Unless the daemon has started, the process then exits without a wait. */
  void startEnded() {
    stop.complete(() -> {});
  }

  void awaitStop() throws InterruptedException {
    ended.await();
  }

  @Override
  public void run() {
    Runnable giveUp = () -> LOG.warn("event=stopped_while_starting");
    stop.completeOnTimeout(giveUp, startTimeout.toMillis(), TimeUnit.MILLISECONDS).join().run();
    ended.countDown();
  }
}
