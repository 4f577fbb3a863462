package io.ashlar.node.frontend.queue;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The node's memory for the requests of kernel devices, on all front-ends and loops. Beyond its
 * minimum, a volume may hold as much as the budget has left, so throttled volumes converge on equal
 * shares and leave one for a neighbour. A volume that is refused has requests in flight, whose
 * completions resume it, so loops never wake each other. Lock-free.
 */
public final class RequestBudget implements Backpressure {
  /** Admitted whatever the others hold: a full kernel queue of 8 KiB requests. */
  public static final long VOLUME_BYTES_MIN = 1 << 20;

  private static final long VOLUME_BYTES_MAX = 32L << 20;
  private static final long NODE_BYTES = 128L << 20;

  private final long nodeBytes;
  private final long volumeBytesMax;
  private final AtomicLong takenBytes = new AtomicLong();

  public RequestBudget() {
    this(NODE_BYTES, VOLUME_BYTES_MAX);
  }

  public RequestBudget(long nodeBytes, long volumeBytesMax) {
    this.nodeBytes = nodeBytes;
    this.volumeBytesMax = volumeBytesMax;
  }

  public long nodeBytes() {
    return nodeBytes;
  }

  @Override
  public boolean admits(long heldBytes) {
    return heldBytes < VOLUME_BYTES_MIN
        || heldBytes < Math.min(volumeBytesMax, nodeBytes - takenBytes.get());
  }

  @Override
  public void take(long bytes) {
    takenBytes.addAndGet(bytes);
  }

  @Override
  public void giveBack(long bytes) {
    takenBytes.addAndGet(-bytes);
  }
}
