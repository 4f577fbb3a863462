package io.ashlar.node.qos;

import io.ashlar.block.BlockDevice;
import io.ashlar.block.BlockRequest;
import io.ashlar.block.DeviceGeometry;
import io.ashlar.env.Clock;
import io.ashlar.env.Timers;
import io.ashlar.model.IoLimits;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Delays requests to keep a volume within its limits. Reads and writes queue separately and take
 * turns. A flush is never delayed: it covers only completed writes. Without limits, requests pass
 * with no allocation or clock read. Loop thread only.
 */
public final class ThrottledDevice implements BlockDevice {
  /** How soon queued requests notice changed limits. */
  private static final long SLEEP_NANOS_MAX = 20_000_000;

  private record Queued(long session, BlockRequest request, long atNanos) {}

  private final BlockDevice device;
  private final Supplier<IoLimits> currentLimits;
  private final Clock clock;
  private final Timers timers;
  private final Deque<Queued> reads = new ArrayDeque<>();
  private final Deque<Queued> writes = new ArrayDeque<>();
  private IoLimits limits = IoLimits.NONE;
  private RateLimiter limiter;
  private boolean readsFirst;
  private boolean timerSet;
  private long waitedNanos;

  public ThrottledDevice(
      BlockDevice device, Supplier<IoLimits> currentLimits, Clock clock, Timers timers) {
    this.device = device;
    this.currentLimits = currentLimits;
    this.clock = clock;
    this.timers = timers;
    this.limiter = new RateLimiter(limits, clock.nanos());
  }

  @Override
  public void submit(long session, BlockRequest request) {
    if (request.kind() == BlockRequest.Kind.FLUSH
        || (isIdle() && currentLimits.get().rates().isEmpty())) {
      device.submit(session, request);
      return;
    }
    (request.kind() == BlockRequest.Kind.READ ? reads : writes)
        .add(new Queued(session, request, clock.nanos()));
    dispatch();
  }

  /** The time that all requests so far have waited here. */
  public long waitedNanos() {
    return waitedNanos;
  }

  /** Whether no request waits here. */
  public boolean isIdle() {
    return reads.isEmpty() && writes.isEmpty();
  }

  private void dispatch() {
    if (!limits.equals(currentLimits.get())) {
      limits = currentLimits.get();
      limiter = new RateLimiter(limits, clock.nanos());
    }
    while (!isIdle()) {
      long now = clock.nanos();
      long readWait = waitNanos(reads, now);
      long writeWait = waitNanos(writes, now);
      if (readWait > 0 && writeWait > 0) {
        wakeAfter(Math.min(readWait, writeWait));
        return;
      }
      boolean read = readWait <= 0 && (readsFirst || writeWait > 0);
      readsFirst = !read;
      Queued next = (read ? reads : writes).remove();
      waitedNanos += now - next.atNanos();
      limiter.take(next.request(), now);
      device.submit(next.session(), next.request());
    }
  }

  private long waitNanos(Deque<Queued> queue, long now) {
    return queue.isEmpty() ? Long.MAX_VALUE : limiter.waitNanos(queue.element().request(), now);
  }

  private void wakeAfter(long nanos) {
    if (!timerSet) {
      timerSet = true;
      timers.after(
          Math.min(nanos, SLEEP_NANOS_MAX),
          () -> {
            timerSet = false;
            dispatch();
          });
    }
  }

  /** Its queued requests fail, so that none can overwrite what a later session writes. */
  @Override
  public void endSession(long session) {
    List<Queued> ended =
        Stream.concat(reads.stream(), writes.stream())
            .filter(it -> it.session() == session)
            .toList();
    reads.removeIf(it -> it.session() == session);
    writes.removeIf(it -> it.session() == session);
    device.endSession(session);
    ended.forEach(queued -> queued.request().fail(BlockRequest.Status.SHUT_DOWN));
  }

  @Override
  public long openSession() {
    return device.openSession();
  }

  @Override
  public DeviceGeometry geometry() {
    return device.geometry();
  }

  @Override
  public void mapped(long session, long offsetBytes, long lengthBytes, MappedCallback done) {
    device.mapped(session, offsetBytes, lengthBytes, done);
  }
}
