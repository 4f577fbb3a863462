package io.ashlar.store.map;

/**
 * Decides whether a disk buffers map updates, and how many. Buffering starts and ends with a
 * checkpoint, which tells a replay to do the same. Loop thread only.
 */
public final class BufferBudget {
  /** A disk that reads fewer leaves for updates between two checkpoints needs no buffer. */
  private static final int MISSES_MIN = 256;

  /** A run's checksum and its row in the checkpoint record. */
  private static final int RUN_OVERHEAD_BYTES = 28;

  private final int missesMin;
  private long updatesWanted;
  private long bytesMax;

  private long updates;
  private long heapBytes;
  private long storedBytes;
  private int misses;
  private boolean replaying = true;

  /**
   * What a checkpoint tells a replay.
   *
   * @param buffers whether the replay buffers the updates that follow
   * @param hasRuns whether it starts with buffered updates
   */
  public record Mode(boolean buffers, boolean hasRuns) {
    public static final Mode OFF = new Mode(false, false);
  }

  private Mode durable = Mode.OFF;
  private Mode latest = Mode.OFF;

  BufferBudget(CacheBudget cache) {
    this.missesMin = Math.min(MISSES_MIN, cache.leavesMax() / 4);
  }

  /** Sets the mode of the recovered checkpoint. */
  public void restore(Mode mode) {
    durable = mode;
    latest = mode;
  }

  public void replayEnded() {
    replaying = false;
  }

  boolean isReplaying() {
    return replaying;
  }

  /**
   * @param wanted the updates above which the sweep runs; 0 drains the buffer and ends buffering
   * @param bytes the heap above which writes read their leaves again
   */
  public void setLimits(long wanted, long bytes) {
    updatesWanted = wanted;
    bytesMax = bytes;
  }

  long bytesMax() {
    return bytesMax;
  }

  /** Whether a replay from either checkpoint that a recovery may find would buffer updates. */
  public boolean isOn() {
    return durable.buffers && latest.buffers;
  }

  /** Whether a replay would change the same leaves at the same points of the log. */
  boolean isReplayExact() {
    return durable.equals(Mode.OFF) && latest.equals(Mode.OFF);
  }

  /** Whether it takes updates, at least once the sweep has caught up. */
  public boolean isOpen() {
    return isOn() && updatesWanted > 0;
  }

  public boolean hasRoom() {
    return isOpen() && updates < 2 * updatesWanted && heapBytes < bytesMax;
  }

  /** Whether the remaining room should be left to clients. */
  public boolean isNearlyFull() {
    return updates > updatesWanted * 3 / 2 || heapBytes > bytesMax / 8 * 7;
  }

  /** Whether the sweep should run. */
  public boolean isOverLimit() {
    return updates > updatesWanted || heapBytes > bytesMax / 4 * 3;
  }

  public long updates() {
    return updates;
  }

  public long heapBytes() {
    return heapBytes;
  }

  /** What the buffer adds to a checkpoint. */
  long storedBytes() {
    return storedBytes;
  }

  void tally(UpdateRun run, int sign) {
    updates += (long) sign * run.count();
    heapBytes += sign * run.heapBytes();
    storedBytes += (long) sign * (run.storedBytes() + RUN_OVERHEAD_BYTES);
  }

  /** An update has changed a leaf that was read from the disk. */
  void missed() {
    misses = Math.min(missesMin, misses + 1);
  }

  /** Whether buffering should start. */
  boolean wantsCheckpoint() {
    return !latest.buffers && updatesWanted > 0 && misses >= missesMin;
  }

  void checkpointStarted() {
    latest = new Mode(updatesWanted > 0 && (updates > 0 || misses >= missesMin), updates > 0);
    misses = 0;
  }

  /** The mode of the running checkpoint, or else of the last one. */
  public Mode mode() {
    return latest;
  }

  void checkpointDurable() {
    durable = latest;
  }
}
