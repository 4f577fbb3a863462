package io.ashlar.store.schedule;

/**
 * Notices when several volumes use a disk. The device serves its queue in order, so that queue must
 * then be short, and the rest of the work waits in a {@link FairQueue}. Loop thread only.
 */
public final class DiskSharing {
  /** How long a request may wait in a shared device. */
  public static final long QUEUE_NANOS = 10_000_000;

  /** Outlasts the pauses of a volume that commits now and then. */
  private static final long MEMORY_NANOS = 1_000_000_000;

  private final MonitoredDisk device;
  private int lastVolume = -1;
  private long sharedUntil = Long.MIN_VALUE;

  DiskSharing(MonitoredDisk device) {
    this.device = device;
  }

  /**
   * @param volume the number of its replica on this disk
   */
  public void usedBy(int volume) {
    if (volume != lastVolume) {
      if (lastVolume >= 0) {
        sharedUntil = nanos() + MEMORY_NANOS;
      }
      lastVolume = volume;
    }
  }

  public boolean isShared() {
    if (sharedUntil != Long.MIN_VALUE && nanos() >= sharedUntil) {
      sharedUntil = Long.MIN_VALUE;
    }
    return sharedUntil != Long.MIN_VALUE;
  }

  /** Whether a slow response is explained by other volumes' load, and not by the device. */
  public boolean explainsDelay() {
    return isShared() && device.isResponsive();
  }

  /** The clock on which the device's latency is measured. */
  public long nanos() {
    return device.nanos();
  }
}
