package io.ashlar.store;

/**
 * The retry policy for an unreadable block whose location is about to be reused. Read errors can be
 * transient.
 */
public final class ReadAgain {
  public static final int READS_MAX = 5;
  public static final long PAUSE_NANOS = 500_000_000L;

  private ReadAgain() {}
}
