package io.ashlar.protocol.peer;

import java.time.Duration;
import java.util.List;

/**
 * Detects a fail-slow replica: one that responds within the timeout but consistently delays
 * acknowledgements, as a dying disk does. After such an eviction, or repeated ones that no restart
 * explains, exponential backoff delays its resync so that it cannot flap. Loop thread only.
 */
public final class SlowReplicaDetector {
  /** Minimum lag of a late response: over a hundred times the latency of healthy hardware. */
  private static final long LATE = Duration.ofMillis(100).toNanos();

  /** The lag must also be this multiple of the other members' latency, since all may be busy. */
  private static final int LATE_FACTOR = 10;

  /** Minimum length of an observation window. */
  private static final long WINDOW = Duration.ofSeconds(10).toNanos();

  private static final int RESPONSES_MIN = 10;

  /** Lets the notice in a write's response cover the flush that follows. */
  private static final long EXCUSE = Duration.ofSeconds(1).toNanos();

  private static final int BACKOFF_MIN_SECONDS = 30;
  private static final long BACKOFF_MIN = Duration.ofSeconds(BACKOFF_MIN_SECONDS).toNanos();
  private static final long BACKOFF_MAX = Duration.ofHours(1).toNanos();

  /** The backoff resets after this long in sync. */
  private static final long STEADY = Duration.ofMinutes(10).toNanos();

  /** This many evictions of one process, without a steady period between them, are flapping. */
  private static final int FLAPS_MIN = 3;

  /** Tracked separately, so that many fast writes cannot hide slow flushes. */
  private final LatencyWindow writes = new LatencyWindow();

  private final LatencyWindow flushes = new LatencyWindow();

  private long backoff;
  private long backoffUntil = Long.MIN_VALUE;
  private long joinedAt;
  private boolean evictedAsSlow;
  private int evictions;
  private long evictedStartId;

  public LatencyWindow writes() {
    return writes;
  }

  public LatencyWindow flushes() {
    return flushes;
  }

  /**
   * The next response has waited this long in a fair queue, behind the volume's own backlog or for
   * its turn. Load alone must not evict a replica, so only the rest of its lag counts.
   */
  void waited(long nanos) {
    writes.waitedNanos = nanos;
    flushes.waitedNanos = nanos;
  }

  /** Where a response reports no wait, only the link's share of its lag counts. */
  void diskIsShared(long now, long roundTripNanos) {
    for (LatencyWindow window : List.of(writes, flushes)) {
      window.sharedUntil = now + EXCUSE;
      window.roundTripNanos = roundTripNanos;
    }
  }

  /** Whether most responses in the last window were late. */
  public boolean isLagging() {
    return writes.mostAreLate || flushes.mostAreLate;
  }

  public void joined(long now) {
    joinedAt = now;
  }

  /** Remembers the reason for an eviction, since the member may catch up before it is recorded. */
  public void evicting(boolean slow) {
    evictedAsSlow = slow;
  }

  /** The member, whose process has this start id, has left the in-sync set. */
  void removed(long now, long startId) {
    evictions = startId == evictedStartId && now - joinedAt < STEADY ? evictions + 1 : 1;
    evictedStartId = startId;
    if (evictedAsSlow || evictions >= FLAPS_MIN) {
      boolean again = backoff > 0 && now - joinedAt < STEADY;
      backoff = again ? Math.min(2 * backoff, BACKOFF_MAX) : BACKOFF_MIN;
      backoffUntil = now + backoff;
    }
    restartWindows();
  }

  /** Discards the measurements so far, and their verdict. */
  void restartWindows() {
    writes.reset();
    flushes.reset();
  }

  /** Whether its resync should wait. */
  public boolean isBackingOff(long now) {
    return now < backoffUntil;
  }

  /** Timing of a request that was sent to several members at once. */
  public static final class FanOut {
    private final long at;
    private boolean responded;
    private long respondedAt;

    public FanOut(long now) {
      at = now;
    }
  }

  /** Counts one member's late responses. */
  public static final class LatencyWindow {
    private long since = Long.MIN_VALUE;
    private int responses;
    private int late;
    private long waitedNanos;
    private long sharedUntil = Long.MIN_VALUE;
    private long roundTripNanos;
    private boolean mostAreLate;

    /**
     * @param isLast whether all required members have now responded
     */
    public void add(FanOut fanOut, boolean isLast, long now) {
      if (since == Long.MIN_VALUE) {
        since = now;
      }
      responses++;
      if (isLast && fanOut.responded && isLate(fanOut, now)) {
        late++;
      }
      fanOut.responded = true;
      fanOut.respondedAt = now;
      if (now - since >= WINDOW && responses >= RESPONSES_MIN) {
        closeWindow(now);
      }
    }

    private boolean isLate(FanOut fanOut, long now) {
      long others = fanOut.respondedAt - fanOut.at;
      long lag = now - fanOut.respondedAt;
      long unexplained = now < sharedUntil ? Math.min(lag, roundTripNanos) : lag - waitedNanos;
      return unexplained >= Math.max(LATE, LATE_FACTOR * others);
    }

    private void closeWindow(long now) {
      mostAreLate = late >= responses - responses / 4;
      since = now;
      responses = 0;
      late = 0;
    }

    private void reset() {
      closeWindow(Long.MIN_VALUE);
      mostAreLate = false;
    }
  }
}
