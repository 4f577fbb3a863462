package io.ashlar.protocol.resync;

/** The rate of a growing total over the last 15 to 30 seconds. */
final class RecentRate {
  private static final long HALF_WINDOW_NANOS = 15_000_000_000L;

  private record Sample(long total, long at) {}

  private Sample older;
  private Sample newer;

  RecentRate(long now) {
    older = new Sample(0, now);
    newer = older;
  }

  void sample(long total, long now) {
    if (now - newer.at >= HALF_WINDOW_NANOS) {
      older = newer;
      newer = new Sample(total, now);
    }
  }

  long perSecond(long total, long now) {
    return (long) ((total - older.total) / Math.max(1, (now - older.at) / 1e9));
  }
}
