package io.ashlar.protocol.io;

import io.ashlar.model.Address;
import io.ashlar.model.ReadRouting;
import io.ashlar.protocol.ReadLoad;
import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.state.CoordinatorContext;

/**
 * Chooses the replica for a read: the nearest until it is saturated, and then the one with the
 * lowest expected latency that the read policy allows. Any readable replica is safe, because the
 * leases cover all of them (I7). Loop thread only.
 */
final class ReadBalancer {
  /** Below this latency the CPU is the limit, and a remote read takes more of it. */
  private static final long SATURATED_NANOS = 1_000_000;

  /** Another replica helps only if, without load, it is faster by this factor. */
  private static final int GAIN_MIN = 2;

  /** A sequential stream changes replicas at most every 8 MiB, which saves hard disks seeks. */
  private static final int STRIPE_BLOCKS = 2_048;

  private final CoordinatorContext context;
  private MemberLink previous;
  private long previousEnd = -1;

  ReadBalancer(CoordinatorContext context) {
    this.context = context;
  }

  /** Null if the mask is empty. */
  MemberLink choose(long mask, long firstBlock) {
    MemberLink nearest = nearest(mask);
    // A rollback reads its snapshot in the order of one replica's disks.
    if (nearest == null || Address.snapshot(firstBlock) > 0 || !isSaturated(nearest.readLoad())) {
      return nearest;
    }
    long allowed =
        switch (routing().policy()) {
          case NEAREST -> nearest.bit();
          case ZONE -> preferZone(mask);
          case ANY -> mask;
        };
    long now = context.now();
    MemberLink best = nearest;
    for (MemberLink other : context.members().all()) {
      if ((allowed & other.bit()) == 0) {
        continue;
      }
      if (other == previous
          && firstBlock == previousEnd
          && (other == nearest || helps(other, nearest, now))) {
        return other;
      }
      if (other.acceptsReads()
          && helps(other, nearest, now)
          && (!best.acceptsReads() || expected(other, now) < expected(best, now))) {
        best = other;
      }
    }
    return best;
  }

  void sent(MemberLink member, long firstBlock, int count) {
    long end = firstBlock + count;
    previous = member;
    previousEnd = firstBlock / STRIPE_BLOCKS == end / STRIPE_BLOCKS ? end : -1;
  }

  private static boolean isSaturated(ReadLoad load) {
    return !load.isIdle() && load.latencyNanos() >= SATURATED_NANOS;
  }

  /** A link without recent reads gets one, as a probe. */
  private static boolean helps(MemberLink other, MemberLink nearest, long now) {
    ReadLoad load = other.readLoad();
    double limit = nearest.readLoad().latencyNanos() / GAIN_MIN;
    return load.isStale(now)
        ? load.isIdle() && other.lease().roundTripNanos() < limit
        : load.unloadedNanos() < limit;
  }

  private static double expected(MemberLink member, long now) {
    ReadLoad load = member.readLoad();
    return load.isIdle() && load.isStale(now) ? 0 : load.expectedNanos();
  }

  private MemberLink nearest(long mask) {
    int local = context.members().localSlot();
    long candidates = local >= 0 && (mask & 1L << local) != 0 ? 1L << local : preferZone(mask);
    MemberLink best = null;
    for (MemberLink member : context.members().all()) {
      if ((candidates & member.bit()) != 0 && (best == null || isMuchCloser(member, best))) {
        best = member;
      }
    }
    return best;
  }

  /** With a margin, so that jitter does not move the reads away from a warm map cache. */
  private static boolean isMuchCloser(MemberLink one, MemberLink other) {
    long roundTrip = one.lease().roundTripNanos();
    return roundTrip > 0 && GAIN_MIN * roundTrip + SATURATED_NANOS < other.lease().roundTripNanos();
  }

  /** The members in the coordinator's zone, or all if it has none. */
  private long preferZone(long mask) {
    long inZone = 0;
    for (MemberLink member : context.members().all()) {
      if (routing().inSameZone(context.members().localNode(), member.member().node())) {
        inZone |= mask & member.bit();
      }
    }
    return inZone == 0 ? mask : inZone;
  }

  private ReadRouting routing() {
    return context.record().current().reads();
  }
}
