package io.ashlar.node.qos;

import static io.ashlar.model.Invariants.check;

import io.ashlar.block.BlockDevice;
import io.ashlar.block.BlockRequest;
import io.ashlar.block.DeviceGeometry;
import io.ashlar.env.Timers;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Measures a volume's load for the {@link FairScheduler}, and keeps requests beyond its depth limit
 * out of the queues that volumes share. Flushes pass, since they cover only completed writes. Loop
 * thread only, unless a method says otherwise.
 */
public final class FairDevice implements BlockDevice {
  /** A transfer counts as one request for each of these. */
  private static final int BYTES_PER_UNIT = 64 << 10;

  /**
   * Running totals.
   *
   * @param completed units of completed requests
   * @param depthSum the volume's outstanding units, summed over each completed unit
   */
  record Totals(long completed, long depthSum) {}

  private record Queued(long session, BlockRequest request, long atNanos) {}

  private final BlockDevice device;
  private final Timers loop;
  private final Deque<Queued> queue = new ArrayDeque<>();
  private final AtomicLong completed = new AtomicLong();
  private final AtomicLong depthSum = new AtomicLong();
  private int limit = DepthSearch.UNLIMITED;
  private long inFlight;

  /** Units in flight or queued. */
  private long outstanding;

  private boolean dispatchDue;
  private long waitedNanos;

  public FairDevice(BlockDevice device, Timers loop) {
    this.device = device;
    this.loop = loop;
  }

  /** Any thread. */
  Totals totals() {
    return new Totals(completed.get(), depthSum.get());
  }

  /** Any thread. */
  void limitTo(int units) {
    loop.after(
        0,
        () -> {
          limit = units;
          dispatch();
        });
  }

  @Override
  public void submit(long session, BlockRequest request) {
    check(loop.inLoop(), "Request submitted outside its volume's loop");
    if (request.kind() == BlockRequest.Kind.FLUSH) {
      device.submit(session, request);
      return;
    }
    outstanding += units(request);
    if (queue.isEmpty() && inFlight < limit) {
      start(session, request);
    } else {
      queue.add(new Queued(session, request, System.nanoTime()));
    }
  }

  /** The time that all requests so far have waited here. */
  public long waitedNanos() {
    return waitedNanos;
  }

  private static long units(BlockRequest request) {
    boolean transfers =
        request.kind() == BlockRequest.Kind.READ || request.kind() == BlockRequest.Kind.WRITE;
    return transfers ? Math.max(1, request.lengthBytes() / BYTES_PER_UNIT) : 1;
  }

  private void start(long session, BlockRequest request) {
    long units = units(request);
    inFlight += units;
    device.submit(
        session,
        request.withCompletion((status, data) -> {
          finished(units);
          request.completion().done(status, data);
        }));
  }

  private void finished(long units) {
    // This loop is the only writer.
    completed.setRelease(completed.getPlain() + units);
    depthSum.setRelease(depthSum.getPlain() + units * outstanding);
    inFlight -= units;
    outstanding -= units;
    if (!queue.isEmpty() && !dispatchDue) {
      dispatchDue = true;
      loop.after(0, this::dispatch); // not from inside the coordinator
    }
  }

  private void dispatch() {
    dispatchDue = false;
    while (!queue.isEmpty() && inFlight < limit) {
      Queued next = queue.remove();
      waitedNanos += System.nanoTime() - next.atNanos;
      start(next.session, next.request);
    }
  }

  /** Its queued requests fail, so that none can overwrite what a later session writes. */
  @Override
  public void endSession(long session) {
    List<Queued> ended = queue.stream().filter(it -> it.session == session).toList();
    queue.removeIf(it -> it.session == session);
    device.endSession(session);
    for (Queued queued : ended) {
      outstanding -= units(queued.request);
      queued.request.fail(BlockRequest.Status.SHUT_DOWN);
    }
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
