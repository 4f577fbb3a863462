package io.ashlar.store.schedule;

/** On whose behalf a disk works. See {@link DiskScheduler}. */
public enum IoClass {
  CLIENT(1),
  /** Writers wait for garbage collection on a full disk. */
  GC(4),
  RESYNC(4),
  /** Hydration, backups, exports, shard moves and defragmentation. */
  COPY(8),
  SCRUB(8);

  /** Beside client I/O, the class may fill the disk's window divided by this. */
  final int divisor;

  IoClass(int divisor) {
    this.divisor = divisor;
  }
}
