package io.ashlar.protocol.peer;

import io.ashlar.wire.Message;
import io.ashlar.wire.SyncProbe;
import java.util.function.LongSupplier;

/**
 * What a sync costs at one member: a round trip under the present load, and a durable write on its
 * disks. It is measured only while the client flushes. Loop thread only.
 */
public final class SyncCost {
  private static final long INTERVAL_NANOS = 100_000_000;

  /** The latest first. */
  private final long[] roundTrips = new long[3];

  private long diskNanos;
  private long nextProbeAt = Long.MIN_VALUE;

  /** 0 if it is not known. */
  public long diskNanos() {
    return diskNanos;
  }

  /** The median of the last three probes, so that one pause does not count. */
  public long roundTripNanos() {
    return Math.clamp(
        roundTrips[0],
        Math.min(roundTrips[1], roundTrips[2]),
        Math.max(roundTrips[1], roundTrips[2]));
  }

  /** The next connection may lead to another process or disk. */
  void forget() {
    diskNanos = 0;
    nextProbeAt = Long.MIN_VALUE;
  }

  void probeIfDue(MemberLink member, LongSupplier requestIds, long now) {
    if (now < nextProbeAt) {
      return;
    }
    nextProbeAt = Long.MAX_VALUE;
    member.sendUntimed(
        new SyncProbe(requestIds.getAsLong()),
        new ResponseHandler() {
          @Override
          public void onResponse(Message response, long at) {
            if (response instanceof Message.Done done) {
              measured(done.detail(), at - now);
            }
            response.discard();
            nextProbeAt = at + INTERVAL_NANOS;
          }

          @Override
          public void onDisconnect() {}
        },
        now);
  }

  private void measured(long disk, long roundTrip) {
    diskNanos = Math.clamp(disk, 0, Integer.MAX_VALUE);
    System.arraycopy(roundTrips, 0, roundTrips, 1, roundTrips.length - 1);
    roundTrips[0] = roundTrip;
  }
}
