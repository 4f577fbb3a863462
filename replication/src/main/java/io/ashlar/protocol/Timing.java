package io.ashlar.protocol;

import static io.ashlar.model.Invariants.require;

import java.time.Duration;

/**
 * The times of the protocol, in nanoseconds, and the resync limits. Clocks protect reads only; no
 * write depends on time. Nodes with different ones work together: a coordinator tells members how
 * long its lease is.
 *
 * @param lease how long a member lets a coordinator read after it sent a renewal
 * @param renew how often the lease is renewed; also the heartbeat
 * @param memberTimeout silence after which a member is removed from the in-sync set
 * @param tick how often machines look at the clock
 * @param selfSync a replica with unsynced writes syncs at least this often
 * @param storeRetry pause before a record operation without an answer is tried again
 * @param lostAfterPowerLoss silence after which a member is not waited for any more when all others
 *     have lost their power
 * @param clonePause shortest pause between two extents that a new volume's copy takes from its
 *     source
 * @param resyncExtentsPerSecond most that all resyncs into a node move together, and each one that
 *     it coordinates, in extents of 256 KiB; 0: no limit
 * @param resyncConcurrency resyncs into a node that transfer data at once; 0: no limit
 */
public record Timing(
    long lease,
    long renew,
    long memberTimeout,
    long tick,
    long selfSync,
    long storeRetry,
    long lostAfterPowerLoss,
    long clonePause,
    long resyncExtentsPerSecond,
    int resyncConcurrency) {
  public static final int DEFAULT_RESYNC_CONCURRENCY = 4;

  public static final Timing DEFAULT =
      new Timing(
          Duration.ofSeconds(4).toNanos(),
          Duration.ofSeconds(1).toNanos(),
          Duration.ofSeconds(2).toNanos(),
          Duration.ofMillis(50).toNanos(),
          Duration.ofSeconds(5).toNanos(),
          Duration.ofMillis(500).toNanos(),
          Duration.ofMinutes(5).toNanos(),
          0,
          0);

  /** For quiet networks and processors: a failure is noticed sooner, and so is what is none. */
  public static final Timing FAST =
      new Timing(
          Duration.ofSeconds(1).toNanos(),
          Duration.ofMillis(250).toNanos(),
          Duration.ofMillis(700).toNanos(),
          Duration.ofMillis(25).toNanos(),
          DEFAULT.selfSync,
          Duration.ofMillis(250).toNanos(),
          DEFAULT.lostAfterPowerLoss,
          0,
          0);

  /** The longest lease that anybody is given: what a process does not know about an older one. */
  public static final long LEASE_MAX = DEFAULT.lease;

  public Timing {
    require(renew * 2 <= lease, "a lease of %s ns cannot be renewed every %s ns", lease, renew);
    require(resyncConcurrency >= 0, "resync concurrency %s is negative", resyncConcurrency);
  }

  /** With the default resync concurrency. */
  public Timing(
      long lease,
      long renew,
      long memberTimeout,
      long tick,
      long selfSync,
      long storeRetry,
      long lostAfterPowerLoss,
      long clonePause,
      long resyncExtentsPerSecond) {
    this(
        lease,
        renew,
        memberTimeout,
        tick,
        selfSync,
        storeRetry,
        lostAfterPowerLoss,
        clonePause,
        resyncExtentsPerSecond,
        DEFAULT_RESYNC_CONCURRENCY);
  }

  public Timing withClonePause(long next) {
    return new Timing(
        lease,
        renew,
        memberTimeout,
        tick,
        selfSync,
        storeRetry,
        lostAfterPowerLoss,
        next,
        resyncExtentsPerSecond,
        resyncConcurrency);
  }

  public Timing withResyncExtentsPerSecond(long next) {
    return new Timing(
        lease,
        renew,
        memberTimeout,
        tick,
        selfSync,
        storeRetry,
        lostAfterPowerLoss,
        clonePause,
        next,
        resyncConcurrency);
  }

  public Timing withResyncConcurrency(int next) {
    return new Timing(
        lease,
        renew,
        memberTimeout,
        tick,
        selfSync,
        storeRetry,
        lostAfterPowerLoss,
        clonePause,
        resyncExtentsPerSecond,
        next);
  }

  /**
   * What a member waits before it promises a higher epoch: the lease and a tenth for clock drift.
   */
  static long atMember(long lease) {
    return lease + lease / 10;
  }
}
