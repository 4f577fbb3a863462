package io.ashlar.protocol.io;

import io.ashlar.model.Address;
import io.ashlar.model.VolumeId;
import io.ashlar.protocol.CoordinatorEffects;
import io.ashlar.protocol.peer.MemberLink;

/**
 * Logs the I/O failures of one coordinator. Each event is repeated at most every 30 s while the
 * failures go on, which is how the node knows that the problem persists. Loop thread only.
 */
public final class IoFailureLog {
  private static final long REPEAT_NANOS = 30_000_000_000L;

  private final VolumeId volume;
  private final CoordinatorEffects effects;
  private long nextOutOfSpace = Long.MIN_VALUE;
  private long nextDataLost = Long.MIN_VALUE;

  public IoFailureLog(VolumeId volume, CoordinatorEffects effects) {
    this.volume = volume;
    this.effects = effects;
  }

  /** A write was refused because this member could not reserve space for it. */
  void outOfSpace(MemberLink member, long now) {
    if (now >= nextOutOfSpace) {
      nextOutOfSpace = now + REPEAT_NANOS;
      effects.log(
          volume,
          "event=out_of_space replica=%x node=%s"
              .formatted(member.member().replica(), member.member().node()));
    }
  }

  /** The block at this address failed its check on every in-sync replica. */
  void dataLost(long address, long now) {
    if (now >= nextDataLost) {
      nextDataLost = now + REPEAT_NANOS;
      effects.log(
          volume,
          "event=data_lost snapshot=%s block=%s"
              .formatted(Address.snapshot(address), Address.block(address)));
    }
  }
}
