package io.ashlar.net;

import io.ashlar.env.Clock;
import io.netty.channel.SelectStrategy;
import io.netty.util.IntSupplier;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Adaptive busy polling: a loop without work polls briefly before it sleeps, because at low queue
 * depths its wake-ups are much of a request's latency. It backs off while polling finds nothing,
 * and while other threads compete for the CPU. Loop thread only.
 */
final class AdaptivePolling implements SelectStrategy {
  static final long WINDOW_NANOS = 100_000;

  /** An idle loop polls before one sleep in this many. */
  static final int BACKOFF_MAX = 64;

  /** A poll that took this long lost the CPU for a time slice. A sleeper would have preempted. */
  static final long PREEMPTED_NANOS = 500_000;

  /** Bounds the time lost to such preemptions to about 1%. */
  static final int PAUSE_FACTOR = 100;

  private static final long PAUSE_NANOS_MAX = 1_000_000_000;

  private final Clock clock;
  private boolean polling;
  private long startedAt;
  private long pausedUntil;
  private int backoff;
  private int sleepsLeft;
  private long polledAt;
  private final AtomicLong pollingNanos = new AtomicLong();

  AdaptivePolling(Clock clock) {
    this.clock = clock;
    this.pausedUntil = clock.nanos();
  }

  @Override
  @SuppressWarnings("ThreadPriorityCheck") // the awaited thread may be queued on this CPU
  public int calculateStrategy(IntSupplier poll, boolean hasTasks) throws Exception {
    if (hasTasks) {
      return poll.get();
    }
    if (!polling && !begin()) {
      return SELECT;
    }
    Thread.yield();
    int events = poll.get();
    long now = clock.nanos();
    pollingNanos.lazySet(pollingNanos.getPlain() + Math.min(now - polledAt, WINDOW_NANOS));
    polledAt = now;
    if (now - startedAt > WINDOW_NANOS) {
      miss(now);
    } else if (events > 0) {
      foundWork();
    }
    if (events > 0) {
      return events;
    }
    return polling ? CONTINUE : SELECT;
  }

  /** The time spent polling so far. Any thread. */
  long pollingNanos() {
    return pollingNanos.get();
  }

  /** Ends a poll successfully. The loop calls it after running tasks, which arrive unseen. */
  void foundWork() {
    if (polling) {
      polling = false;
      backoff /= 2;
    }
  }

  private boolean begin() {
    if (sleepsLeft > 0) {
      sleepsLeft--;
      return false;
    }
    startedAt = clock.nanos();
    polledAt = startedAt;
    polling = startedAt - pausedUntil >= 0;
    return polling;
  }

  private void miss(long now) {
    long elapsed = now - startedAt;
    polling = false;
    backoff = Math.min(BACKOFF_MAX, 2 * backoff + 1);
    sleepsLeft = backoff;
    if (elapsed > PREEMPTED_NANOS) {
      pausedUntil = now + Math.min(PAUSE_NANOS_MAX, PAUSE_FACTOR * elapsed);
    }
  }
}
