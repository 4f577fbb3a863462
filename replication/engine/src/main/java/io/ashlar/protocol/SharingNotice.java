package io.ashlar.protocol;

/** The details of responses. Older replicas send 0, and older coordinators ignore them. */
public final class SharingNotice {
  /** For a write: other volumes use the replica's disk, and the device responds promptly. */
  public static final long SHARED = 1;

  /**
   * The same for a lease renewal, whose positive details report corruption. It applies to reads,
   * whose responses have no detail.
   */
  public static final long SHARED_AT_RENEWAL = -1;

  /** For a write or a sync: the bits from {@link #WAIT_SHIFT} on hold a wait. */
  private static final long MEASURED = 2;

  private static final int WAIT_SHIFT = 8;

  private SharingNotice() {}

  /** Adds how long the request has waited for its turn on a shared disk. */
  public static long withWait(long detail, long nanos) {
    return detail | MEASURED | Math.max(0, nanos / 1_000) << WAIT_SHIFT;
  }

  public static boolean hasWait(long detail) {
    return detail > 0 && (detail & MEASURED) != 0;
  }

  public static long waitNanos(long detail) {
    return hasWait(detail) ? (detail >>> WAIT_SHIFT) * 1_000 : 0;
  }

  public static long withoutWait(long detail) {
    return hasWait(detail) ? detail & (MEASURED - 1) : detail;
  }
}
