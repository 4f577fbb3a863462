package io.ashlar.env;

/** A loop, as the code that runs on it sees it. */
public interface Timers {
  /**
   * Runs {@code task} on the loop thread after {@code delayNanos}; never inside this call. Other
   * loops may call this too. One caller's tasks without a delay run in order.
   */
  void after(long delayNanos, Runnable task);

  /** Whether the caller runs on this loop; for ownership assertions. */
  default boolean inLoop() {
    return true;
  }

  /**
   * For how much of the last {@code windowNanos} this loop was paused or overloaded. Loop thread
   * only.
   */
  default long stalledNanos(long windowNanos) {
    return 0;
  }
}
