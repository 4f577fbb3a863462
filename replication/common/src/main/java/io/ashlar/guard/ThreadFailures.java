package io.ashlar.guard;

import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends a daemon whose thread has died of an {@link Error}, since it would linger without it. */
public final class ThreadFailures {
  public static final int EXIT_CODE = 70;

  private static final Logger LOG = LoggerFactory.getLogger(ThreadFailures.class);

  private ThreadFailures() {}

  /** Call on the main thread. */
  public static void haltOnErrors() {
    haltOnErrors((thread, failure) -> LOG.error("event=bug where={}", thread, failure));
  }

  /**
   * @param beforeHalt gets the thread's name and its failure
   */
  public static void haltOnErrors(BiConsumer<String, Throwable> beforeHalt) {
    Thread main = Thread.currentThread();
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
      if (isFatal(failure)) {
        try {
          beforeHalt.accept(thread.getName(), failure);
        } finally {
          Runtime.getRuntime().halt(EXIT_CODE); // logging can fail for the same reason
        }
      }
      LOG.error("event=thread_failed thread={}", thread.getName(), failure);
      if (thread.equals(main)) {
        System.exit(1); // the other threads would keep the state directory locked
      }
    });
  }

  /** A stack overflow harms only its own request, which a client may have crafted. */
  private static boolean isFatal(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof Error && !(cause instanceof StackOverflowError)) {
        return true;
      }
    }
    return false;
  }

  /** Wraps a periodic task, which a scheduled executor would cancel silently at a failure. */
  public static Runnable repeatable(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (RuntimeException | Error failure) {
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
      }
    };
  }
}
