package io.ashlar.node.attach;

import io.ashlar.block.BlockDevice;
import io.ashlar.block.BlockDevice.MappedCallback;
import io.ashlar.block.BlockRequest;
import io.ashlar.block.BlockRequest.Status;
import io.ashlar.block.DeviceGeometry;
import io.ashlar.model.Blocks;
import io.ashlar.net.Bugs;
import io.ashlar.node.loop.FailureLatch;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The device of one attachment generation as its front-ends see it for the whole time: behind it
 * one coordinator may follow another. Between two of them requests wait; when the attachment is
 * over they fail, for good. Loop thread only.
 */
final class AttachedDevice implements BlockDevice {
  private record Waiting(long session, BlockRequest request) {}

  private final boolean readOnly;
  private final int sectorBytes;
  private final Optional<SpaceWait> spaceWait;
  private final Deque<Waiting> waiting = new ArrayDeque<>();

  /** Sessions of the front-ends, and what each is called at the present coordinator. */
  private final Map<Long, Long> inner = new HashMap<>();

  private volatile BlockDevice behind;
  private volatile DeviceGeometry lastGeometry = new DeviceGeometry(0, 4096, 1 << 20);
  private final RequestAges ages = new RequestAges();
  private final FailureLatch latch = new FailureLatch();
  private long sessions;
  private boolean over;

  AttachedDevice(boolean readOnly, int sectorBytes, Optional<SpaceWait> spaceWait) {
    this.spaceWait = spaceWait;
    this.sectorBytes = sectorBytes;
    this.readOnly = readOnly;
  }

  /** Any thread. */
  FailureLatch latch() {
    return latch;
  }

  boolean isReadOnly() {
    return readOnly;
  }

  /** Whether its size can be told: a coordinator has served it. */
  boolean isKnown() {
    return geometry().sizeBytes() > 0;
  }

  /** Call every second. */
  boolean sampleStall(long now) {
    return ages.sample(now, behind == null && !waiting.isEmpty());
  }

  /** Whether no request is here, and none has completed since the last sample. */
  boolean hasBeenIdle() {
    return waiting.isEmpty() && ages.hasBeenIdle();
  }

  boolean waitsForSpace() {
    return behind != null && !waiting.isEmpty();
  }

  long oldestRequestNanos() {
    return ages.oldestNanos();
  }

  /** A coordinator serves: what waited goes on. */
  void serve(BlockDevice device) {
    behind = device;
    inner.replaceAll((session, old) -> device.openSession());
    resubmit();
  }

  private void resubmit() {
    List<Waiting> all = List.copyOf(waiting);
    waiting.clear();
    all.forEach(next -> submit(next.session, next.request));
  }

  /** The coordinator has ended; perhaps another one follows. */
  void interrupt() {
    if (behind != null) {
      lastGeometry = behind.geometry();
    }
    behind = null;
  }

  /** The same for a device that may still queue requests: they fail now, and are resent later. */
  void cancelAndInterrupt() {
    BlockDevice ended = behind;
    interrupt();
    if (ended != null) {
      List.copyOf(inner.values()).forEach(ended::endSession);
    }
  }

  /** The attachment is over. */
  void end() {
    over = true;
    interrupt();
    List<Waiting> all = List.copyOf(waiting);
    waiting.clear();
    all.forEach(next -> fail(next.request));
  }

  private void fail(BlockRequest request) {
    latch.failed(request.kind(), Status.SHUT_DOWN);
    request.fail(Status.SHUT_DOWN);
  }

  /** Any thread. */
  @Override
  public DeviceGeometry geometry() {
    BlockDevice current = behind;
    return (current == null ? lastGeometry : current.geometry()).withSectorBytes(sectorBytes);
  }

  @Override
  public long openSession() {
    long session = ++sessions;
    inner.put(session, behind == null ? 0 : behind.openSession());
    return session;
  }

  @Override
  public void endSession(long session) {
    Long at = inner.remove(session);
    for (Waiting next : List.copyOf(waiting)) {
      if (next.session == session) {
        waiting.remove(next);
        fail(next.request);
      }
    }
    if (behind != null && at != null) {
      behind.endSession(at);
    }
  }

  @Override
  public void submit(long session, BlockRequest request) {
    if (over || !inner.containsKey(session)) {
      fail(request);
    } else if (latch.rejects(request.kind())) {
      request.fail(Status.IO_ERROR);
    } else if (behind == null) {
      waiting.add(new Waiting(session, request));
    } else {
      try {
        behind.submit(inner.get(session), again(session, request));
      } catch (RuntimeException | Error broken) {
        Bugs.halt("coordinator", broken); // a socket would only lose its connection
      }
    }
  }

  /**
   * A coordinator that ends while the attachment goes on answers SHUT_DOWN without having done a
   * read or a flush; those are asked again of the next one. A write may have happened or not: done
   * again it has happened for certain, which is what re-sending means to a block device. One that
   * answers so because the session ends is not asked again: nobody waits for that any more.
   */
  private BlockRequest again(long session, BlockRequest request) {
    if (request.payload() != null) {
      request.payload().retain();
    }
    int generation = ages.started();
    return new BlockRequest(
        effectiveKind(request),
        request.offsetBytes(),
        request.lengthBytes(),
        request.fua(),
        request.payload(),
        (status, data) -> {
          ages.finished(generation);
          if (isRetried(status) && !over && inner.containsKey(session)) {
            waiting.add(new Waiting(session, request));
            return;
          }
          if (request.payload() != null) {
            request.payload().release();
          }
          if (status != Status.OK) {
            latch.failed(request.kind(), status);
          }
          request.completion().done(status, data);
        });
  }

  private boolean isRetried(Status status) {
    return status == Status.SHUT_DOWN
        || (status == Status.NO_SPACE
            && spaceWait.isPresent()
            && spaceWait.get().defer(this::resubmit));
  }

  /**
   * The coordinator skips the partial blocks of a trim. Every trimmed sector must read as zeros,
   * because a loop device sends write-zeroes requests as hole punches.
   */
  private BlockRequest.Kind effectiveKind(BlockRequest request) {
    boolean partialTrim =
        request.kind() == BlockRequest.Kind.TRIM
            && sectorBytes < Blocks.BLOCK_BYTES
            && (request.offsetBytes() | request.lengthBytes()) % Blocks.BLOCK_BYTES != 0;
    return partialTrim ? BlockRequest.Kind.ZERO : request.kind();
  }

  @Override
  public void mapped(long session, long offsetBytes, long lengthBytes, MappedCallback done) {
    if (behind == null || !inner.containsKey(session)) {
      done.done(Status.SHUT_DOWN, List.of());
    } else {
      behind.mapped(inner.get(session), offsetBytes, lengthBytes, done);
    }
  }
}
