package io.ashlar.net;

import static io.ashlar.net.AdaptivePolling.BACKOFF_MAX;
import static io.ashlar.net.AdaptivePolling.PAUSE_FACTOR;
import static io.ashlar.net.AdaptivePolling.WINDOW_NANOS;
import static io.netty.channel.SelectStrategy.CONTINUE;
import static io.netty.channel.SelectStrategy.SELECT;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class AdaptivePollingTest {
  private static final long POLL_NANOS = 1_000;

  private long now;
  private long polledNanos;
  private final AdaptivePolling polling = new AdaptivePolling(() -> now);

  /** Waits like the loop for an event that comes after this long, and returns whether it slept. */
  private boolean sleepsFor(long delayNanos, long pollNanos) throws Exception {
    long eventAt = now + delayNanos;
    int result;
    do {
      result =
          polling.calculateStrategy(
              () -> {
                now += pollNanos;
                polledNanos += pollNanos;
                return now >= eventAt ? 1 : 0;
              },
              false);
    } while (result == CONTINUE);
    now = Math.max(now, eventAt);
    return result == SELECT;
  }

  private int sleeps(int events, long delayNanos) throws Exception {
    int sleeps = 0;
    for (int i = 0; i < events; i++) {
      sleeps += sleepsFor(delayNanos, POLL_NANOS) ? 1 : 0;
    }
    return sleeps;
  }

  @Test
  void neverSleepsBetweenCloseEvents() throws Exception {
    assertThat(sleeps(100, WINDOW_NANOS / 2)).isZero();
  }

  @Test
  void rarelyPollsWhileIdleAndResumesUnderLoad() throws Exception {
    assertThat(sleeps(1_000, 10 * WINDOW_NANOS)).isEqualTo(1_000);
    assertThat(polledNanos).isLessThan(25 * WINDOW_NANOS);
    assertThat(sleeps(1_000, WINDOW_NANOS / 2)).isLessThanOrEqualTo(BACKOFF_MAX);
  }

  @Test
  void pausesAfterLosingTheCpu() throws Exception {
    long slice = 3_000_000;
    assertThat(sleepsFor(WINDOW_NANOS / 2, slice)).as("the event is not dropped").isFalse();
    int events = (int) (PAUSE_FACTOR * slice / (WINDOW_NANOS / 2));
    assertThat(sleeps(events, WINDOW_NANOS / 2)).isEqualTo(events);
    assertThat(sleeps(100, WINDOW_NANOS / 2)).isZero();
  }

  @Test
  void tasksFromOtherThreadsRenewTheWindow() throws Exception {
    for (int i = 0; i < 100; i++) {
      assertThat(polling.calculateStrategy(() -> 0, false)).isEqualTo(CONTINUE);
      now += WINDOW_NANOS / 2;
      polling.foundWork();
    }
  }

  @Test
  void neverDelaysTasks() throws Exception {
    assertThat(polling.calculateStrategy(() -> 0, false)).isEqualTo(CONTINUE);
    assertThat(polling.calculateStrategy(() -> 0, true)).isZero();
    assertThat(polling.calculateStrategy(() -> 3, true)).isEqualTo(3);
  }
}
