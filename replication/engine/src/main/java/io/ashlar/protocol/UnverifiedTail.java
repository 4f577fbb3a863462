package io.ashlar.protocol;

/** How a replica reports that its process crashed without tail marks (I29). */
public final class UnverifiedTail {
  /** Sent as the attempt of a complete replica. */
  public static final long ATTEMPT = -2;

  private UnverifiedTail() {}
}
