package io.ashlar.sim;

/**
 * A class of disk. A request occupies the device for its overhead, seek and transfer, one request
 * at a time, and completes a fixed latency later. So load makes a queue.
 */
public enum DiskProfile {
  HDD(50, 8_000, 160, 160, 0, 8_000),
  /** With its write cache exhausted. */
  CONSUMER_SSD(25, 0, 400, 40, 200, 5_000),
  /** 3,000 IOPS. */
  CLOUD(300, 0, 125, 125, 700, 300),
  NVME(1, 0, 3_000, 2_000, 80, 20);

  private final long overheadMicros;
  private final long seekMicros;
  private final long readMegabytesPerSecond;
  private final long writeMegabytesPerSecond;
  private final long latencyMicros;
  private final long syncMicros;

  DiskProfile(
      long overheadMicros,
      long seekMicros,
      long readMegabytesPerSecond,
      long writeMegabytesPerSecond,
      long latencyMicros,
      long syncMicros) {
    this.overheadMicros = overheadMicros;
    this.seekMicros = seekMicros;
    this.readMegabytesPerSecond = readMegabytesPerSecond;
    this.writeMegabytesPerSecond = writeMegabytesPerSecond;
    this.latencyMicros = latencyMicros;
    this.syncMicros = syncMicros;
  }

  static DiskProfile draw(SimRng rng) {
    return values()[rng.nextInt(values().length)];
  }

  /**
   * @param seeks whether the request begins elsewhere than the previous one ended
   */
  long serviceNanos(boolean write, long bytes, boolean seeks) {
    long rate = write ? writeMegabytesPerSecond : readMegabytesPerSecond;
    return (overheadMicros + (seeks ? seekMicros : 0)) * 1_000 + bytes * 1_000 / rate;
  }

  long syncNanos() {
    return syncMicros * 1_000;
  }

  long latencyNanos() {
    return latencyMicros * 1_000;
  }
}
