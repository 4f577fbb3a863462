package io.ashlar.protocol;

/** What the sync behind a SYNC or a durable write covers, as {@code detail} in the response. */
public final class SyncCoverage {
  /** The writes that the replica had acknowledged. */
  public static final long ACKNOWLEDGED_WRITES = 0;

  /** Also every write that preceded the SYNC on its connection. */
  public static final long EARLIER_WRITES = 1;

  /** The same for a durable write, in whose response bit 0 is a {@link SharingNotice}. */
  public static final long EARLIER_THAN_WRITE = 4;

  private SyncCoverage() {}
}
