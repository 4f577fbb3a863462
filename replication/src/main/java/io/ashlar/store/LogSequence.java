package io.ashlar.store;

/**
 * Monotonic counters shared by a disk's streams: log sequence number (LSN), segment sequence and
 * entries. Loop thread only.
 */
final class LogSequence {
  private long lsn;
  private long segment;
  private long entries;

  /**
   * @param lsn the last LSN assigned
   * @param segment the last segment sequence assigned
   * @param entries the number of entries that recovery replayed
   */
  LogSequence(long lsn, long segment, long entries) {
    this.lsn = lsn;
    this.segment = segment;
    this.entries = entries;
  }

  /** Entries since the checkpoint that this process recovered from. */
  long entries() {
    return entries;
  }

  void wrote(int more) {
    entries += more;
  }

  /** Number of the last batch. */
  long lsn() {
    return lsn;
  }

  long nextLsn() {
    return ++lsn;
  }

  long lastSegment() {
    return segment;
  }

  long nextSegment() {
    return ++segment;
  }
}
