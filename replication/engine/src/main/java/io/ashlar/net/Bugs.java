package io.ashlar.net;

import io.ashlar.guard.ThreadFailures;
import io.ashlar.quarantine.Culprit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What happens when our own code has broken one of its rules on the data loop: the process ends at
 * once and the launcher starts a new one, which recovers from what is durable. Going on would risk
 * data.
 */
public final class Bugs {
  private static final Logger LOG = LoggerFactory.getLogger(Bugs.class);

  private static volatile Consumer<Throwable> beforeHalt = _ -> {};

  private Bugs() {}

  /** The listener gets the cause of a halt, on the thread that failed. It must return soon. */
  public static void beforeHalt(Consumer<Throwable> listener) {
    beforeHalt = listener;
  }

  /** Logs the cause and ends the process without running anything more of it. */
  public static void halt(String where, Throwable cause) {
    try {
      String culprit = Culprit.of(cause).map(it -> " " + it).orElse("");
      LOG.error("event=bug where={}{} the process ends", where, culprit, cause);
      beforeHalt.accept(cause);
    } finally {
      Runtime.getRuntime().halt(ThreadFailures.EXIT_CODE); // logging fails without memory
    }
  }

  /**
   * Ends the process if a failure was caused by a lack of memory. The JVM does that only for the
   * heap, not for direct buffers or threads.
   */
  public static void haltIfOutOfMemory(String where, Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof OutOfMemoryError) {
        halt(where, failure);
      }
    }
  }

  /** Netty would only log what a task throws, and go on with a machine that is half changed. */
  static Runnable guarded(String where, Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (RuntimeException | Error e) {
        halt(where, e);
      }
    };
  }
}
