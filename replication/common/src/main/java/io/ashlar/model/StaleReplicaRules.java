package io.ashlar.model;

/**
 * Tells a replica that went back in time, as on a disk restored from an image, from one that only
 * lost power (I40). A power loss keeps promises and flushed writes. Pure: coordinators and
 * controllers judge by the same rules.
 */
public final class StaleReplicaRules {
  private StaleReplicaRules() {}

  /**
   * Whether a replica has forgotten the promise that it made before this version was settled. Its
   * next promise erases this evidence.
   */
  public static boolean lacksPromise(long settled, int promised) {
    return promised < Version.epoch(settled);
  }

  /**
   * Whether an in-sync replica lacks writes that it must have.
   *
   * @param reached the higher of its highest version and its watermark
   * @param clean it reports no power loss, so it must have the unflushed writes too
   */
  public static boolean lacksWrites(Membership record, long reached, boolean clean) {
    return reached < record.durable().flushed() || (clean && lacksWrite(record.settled(), reached));
  }

  /**
   * Whether an in-sync replica lacks what another one knows that all of them had. This needs no
   * record, which may have gone back in time too.
   */
  public static boolean isBehind(ReplicaVersions own, int promised, ReplicaVersions peer) {
    // A watermark that only starts an epoch stands for the last write before it.
    long settledWrite = Math.min(peer.highest(), peer.watermark());
    return lacksPromise(peer.watermark(), promised)
        || (peer.flushed() > ReplicaVersions.NOTHING_FLUSHED && own.reached() < peer.flushed())
        || (own.clean() && lacksWrite(settledWrite, own.reached()));
  }

  /** Whether a replica that is out of sync has less than when it left the in-sync set. */
  public static boolean isOlderThanItsDeparture(Member member, int promised, long reached) {
    return lacksPromise(member.lastInSync(), promised) || lacksWrite(member.lastInSync(), reached);
  }

  /** A version with the sequence 0 only marks the start of an epoch. */
  private static boolean lacksWrite(long version, long reached) {
    return Version.sequence(version) > 0 && reached < version;
  }
}
