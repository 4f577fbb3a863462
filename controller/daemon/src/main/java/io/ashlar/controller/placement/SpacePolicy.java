package io.ashlar.controller.placement;

import io.ashlar.controller.state.PoolState;

/**
 * How much a node may take. Volumes are thin: the sum of their sizes may exceed what the disks
 * have.
 *
 * @param overProvisioning how many times the pool's size may be promised
 * @param reservePercent of a pool that new copies leave alone
 */
public record SpacePolicy(int overProvisioning, int reservePercent) {
  public static final SpacePolicy DEFAULT = new SpacePolicy(10, 5);

  /** Copies start this far above the floor, so that one that is abandoned does not start again. */
  private static final int HYSTERESIS_PERCENT = 5;

  public long reservedBytes(PoolState pool) {
    return pool.totalBytes() / 100 * reservePercent;
  }

  /** Whether the pool takes an empty replica. */
  public boolean acceptsReplicas(PoolState pool) {
    return pool.freeBytes() > reservedBytes(pool);
  }

  /** Copies under way that would leave less free space than this are abandoned. */
  public long floorBytes(PoolState pool) {
    return Math.max(reservedBytes(pool), pool.totalBytes() / 100);
  }

  /** The free space that a copy has to leave to running volumes in order to start. */
  public long marginBytes(PoolState pool) {
    return floorBytes(pool) + pool.totalBytes() / 100 * HYSTERESIS_PERCENT;
  }

  /** Whether a copy of this size may start, in a pool whose free space excludes other copies. */
  public boolean admitsCopy(PoolState pool, long bytes) {
    return bytes <= pool.freeBytes() - marginBytes(pool);
  }

  /** What may still be promised on this node. */
  public long headroomBytes(Candidate candidate) {
    return candidate
        .pool()
        .map(pool -> pool.totalBytes() * overProvisioning - candidate.provisionedBytes())
        .map(bytes -> Math.max(0, bytes))
        .orElse(0L);
  }
}
