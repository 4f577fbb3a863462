package io.ashlar.sim;

/** A resource that serves one request at a time, first come first served. */
final class ServiceQueue {
  private long busyUntil;

  /** Returns the time until a request that arrives now has been served. */
  long serve(long now, long serviceNanos) {
    busyUntil = Math.max(busyUntil, now) + serviceNanos;
    return busyUntil - now;
  }
}
