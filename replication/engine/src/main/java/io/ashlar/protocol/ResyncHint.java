package io.ashlar.protocol;

import java.util.Optional;

/**
 * What the target's {@link ResyncBudget} needs to rank a resync and only the coordinator knows.
 *
 * <p>It travels in the top byte of the request id of a SWEEP_ADVANCE: bit 62 is {@code
 * writesBlocked}, bits 56 to 61 are {@code sizeClass}. It affects scheduling only.
 *
 * @param writesBlocked the volume has fewer in-sync replicas than its failure mode requires
 * @param sizeClass bit length of the number of extents left to pull; 1 to 63
 */
public record ResyncHint(boolean writesBlocked, int sizeClass) {
  /** The largest delta that counts as a catch-up and not as a rebuild: just under 1 GiB. */
  public static final long CATCH_UP_EXTENTS_MAX = 4095;

  private static final long BLOCKED_BIT = 1L << 62;
  private static final int SIZE_SHIFT = 56;
  private static final int SIZE_MASK = 0x3f;

  public static ResyncHint of(boolean writesBlocked, long extentsLeft) {
    return new ResyncHint(writesBlocked, sizeClassOf(extentsLeft));
  }

  private static int sizeClassOf(long extents) {
    return Long.SIZE - Long.numberOfLeadingZeros(Math.max(1, extents));
  }

  /** Empty if the coordinator sent none. */
  public static Optional<ResyncHint> ofRequestId(long request) {
    int sizeClass = (int) (request >>> SIZE_SHIFT) & SIZE_MASK;
    return sizeClass == 0
        ? Optional.empty()
        : Optional.of(new ResyncHint((request & BLOCKED_BIT) != 0, sizeClass));
  }

  public long requestId(long sequence) {
    return sequence | ((long) sizeClass << SIZE_SHIFT) | (writesBlocked ? BLOCKED_BIT : 0);
  }

  boolean isCatchUp() {
    return sizeClass <= sizeClassOf(CATCH_UP_EXTENTS_MAX);
  }
}
