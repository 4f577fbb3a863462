package io.ashlar.protocol.internal;

/**
 * The detail of the response to a write. Older replicas send 0, and older coordinators ignore it.
 */
public final class SharingNotice {
  /** Other volumes use the replica's disk, and the device responds promptly. */
  public static final long SHARED = 1;

  private SharingNotice() {}
}
