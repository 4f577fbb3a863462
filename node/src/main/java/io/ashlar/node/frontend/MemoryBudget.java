package io.ashlar.node.frontend;

/**
 * Bytes that all connections of a server may hold at once. Whoever is below it may take one request
 * more, so it is exceeded by one request a connection at most. Loop thread only.
 */
public final class MemoryBudget {
  private final long bytesMax;
  private final Runnable freed;
  private long bytes;

  /**
   * @param freed run when there is room again after there was none
   */
  public MemoryBudget(long bytesMax, Runnable freed) {
    this.bytesMax = bytesMax;
    this.freed = freed;
  }

  public boolean hasRoom() {
    return bytes < bytesMax;
  }

  /**
   * For one who holds nothing yet: clients of a volume that stands still give nothing back, and
   * must not stop those of others.
   */
  public boolean hasReserve() {
    return bytes < bytesMax + bytesMax / 3;
  }

  public void take(long count) {
    bytes += count;
  }

  public void giveBack(long count) {
    boolean full = !hasRoom();
    boolean exhausted = !hasReserve();
    bytes -= count;
    if ((full && hasRoom()) || (exhausted && hasReserve())) {
      freed.run();
    }
  }
}
