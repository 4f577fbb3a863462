package io.ashlar.testing;

import java.util.concurrent.TimeUnit;

/** Waits for what other threads do. */
public final class Eventually {
  private static final long PATIENCE_SECONDS = 60;
  private static final long LOOK_MILLIS = 10;

  private Eventually() {}

  /** May hold for a moment only. */
  @FunctionalInterface
  public interface Condition<E extends Exception> {
    boolean holds() throws E;
  }

  /** Returns once the condition has held; fails after a minute without that. */
  public static <E extends Exception> void await(Condition<E> condition)
      throws E, InterruptedException {
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    while (!condition.holds()) {
      if (System.nanoTime() > endNanos) {
        throw new AssertionError("not within " + PATIENCE_SECONDS + " seconds");
      }
      Thread.sleep(LOOK_MILLIS);
    }
  }
}
