package io.ashlar.store.log;

/**
 * Monotonic counters shared by a disk's streams: log sequence number (LSN), segment sequence and
 * entries. Loop thread only.
 */
public final class LogSequence {
  private long lsn;
  private long segment;
  private long entries;

  /**
   * @param lsn the last LSN assigned
   * @param segment the last segment sequence assigned
   * @param entries the number of entries that recovery replayed
   */
  public LogSequence(long lsn, long segment, long entries) {
    this.lsn = lsn;
    this.segment = segment;
    this.entries = entries;
  }

  /** Entries since the checkpoint that this process recovered from. */
  public long entries() {
    return entries;
  }

  void addEntries(int more) {
    entries += more;
  }

  /** Number of the last batch. */
  public long lsn() {
    return lsn;
  }

  long nextLsn() {
    return ++lsn;
  }

  public long lastSegment() {
    return segment;
  }

  long nextSegment() {
    return ++segment;
  }
}
