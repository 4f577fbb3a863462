package io.ashlar.protocol.internal;

/** The details of responses. Older replicas send 0, and older coordinators ignore them. */
public final class SharingNotice {
  /** For a write: other volumes use the replica's disk, and the device responds promptly. */
  public static final long SHARED = 1;

  /**
   * The same for a lease renewal, whose positive details report corruption. It applies to reads,
   * whose responses have no detail.
   */
  public static final long SHARED_AT_RENEWAL = -1;

  private SharingNotice() {}
}
