package io.ashlar.protocol.peer;

import io.ashlar.protocol.Timing;

/**
 * A coordinator's read lease from one member. It counts from when the renewal was sent, so it
 * expires here before it does at the member (I7). Loop thread only.
 */
public final class Lease {

  private long expiresAt;
  private long renewedAt;
  private boolean renewing;
  private long roundTrip;
  private long previousRoundTrip;

  public boolean isValid(long now) {
    return now < expiresAt;
  }

  public void drop() {
    expiresAt = Long.MIN_VALUE;
  }

  /** Once in each interval of the node's clock, so that all its volumes renew in one wake-up. */
  boolean isRenewalDue(long now, Timing timing) {
    return !renewing
        && (renewedAt == 0
            || Math.floorDiv(now, timing.renew()) != Math.floorDiv(renewedAt, timing.renew()));
  }

  /** Whether a renewal is in flight, and too recent to be overdue. */
  boolean isRenewingSince(long time) {
    return renewing && renewedAt >= time;
  }

  /** Makes the next renewal due immediately. */
  void renewEarly() {
    renewedAt = 0;
  }

  boolean renewing() {
    return renewing;
  }

  void renewalSent(long now) {
    renewing = true;
    renewedAt = now;
  }

  void renewed(long sentAt, Timing timing) {
    renewing = false;
    expiresAt = Math.max(expiresAt, sentAt + timing.lease());
  }

  void roundTripTook(long nanos) {
    previousRoundTrip = roundTrip;
    roundTrip = nanos;
  }

  /** The shorter of the last two, which discounts a pause of either process. */
  public long roundTripNanos() {
    return Math.min(roundTrip, previousRoundTrip);
  }

  void cancelRenewal() {
    renewing = false;
  }
}
