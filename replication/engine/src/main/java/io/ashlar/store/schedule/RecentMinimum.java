package io.ashlar.store.schedule;

/** The lowest of the last 64 to 128 latencies: a device's own, without the time in queues. */
final class RecentMinimum {
  private static final int WINDOW = 64;

  private long previous = Long.MAX_VALUE;
  private long current = Long.MAX_VALUE;
  private int samples;

  void add(long nanos) {
    if (samples == WINDOW) {
      previous = current;
      current = Long.MAX_VALUE;
      samples = 0;
    }
    current = Math.min(current, Math.max(1, nanos));
    samples++;
  }

  /** 0 before the first sample, and positive afterwards. */
  long nanos() {
    return samples == 0 ? 0 : Math.min(previous, current);
  }
}
