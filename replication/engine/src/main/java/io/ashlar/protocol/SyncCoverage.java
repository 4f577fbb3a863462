package io.ashlar.protocol;

/** The values of {@code detail} in the response to SYNC. */
public final class SyncCoverage {
  /** The writes that the replica had acknowledged. */
  public static final long ACKNOWLEDGED_WRITES = 0;

  /** Also every write that preceded the SYNC on its connection. */
  public static final long EARLIER_WRITES = 1;

  private SyncCoverage() {}
}
