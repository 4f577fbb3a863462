package io.ashlar.store.segment;

import static io.ashlar.model.Invariants.check;
import static io.ashlar.store.segment.Segments.UNITS_PER_PAGE;

import io.ashlar.model.IndexReserve;
import io.ashlar.store.SpaceUse;

/**
 * Admission control for thin provisioning: counts live, queued and reserved space in units of 16
 * bytes.
 *
 * <p>Invariant: capacity excludes the reserved segments and part of every other one, so even a full
 * disk has a segment whose cleaning gains space, and every reservation can be honoured. Loop thread
 * only.
 */
public final class SpaceBudget {
  /** One open segment per stream, plus the foreground {@link SegmentReserve}. */
  static final int RESERVED_SEGMENTS = 8;

  private static final int FILL_PERCENT = 88;

  /** A block with its worst-case index overhead. */
  private static final int UNITS_PER_BLOCK = UNITS_PER_PAGE + IndexReserve.UNITS_PER_BLOCK;

  /** A replica's metadata and its share of a checkpoint. */
  private static final int UNITS_PER_REPLICA = 2 * UNITS_PER_PAGE;

  private final Segments segments;
  private final long unitsPerSegment;
  private long reserved;
  private long queued;
  private long replicas;

  public SpaceBudget(Segments segments) {
    this.segments = segments;
    this.unitsPerSegment = (long) segments.payloadUnits() * FILL_PERCENT / 100;
  }

  private long capacityUnits() {
    return capacityUnits(segments.count());
  }

  private long capacityUnits(int count) {
    return Math.max(0, count - RESERVED_SEGMENTS - count / 64) * unitsPerSegment;
  }

  /** The capacity in blocks that the disk would gain with this many segments in all. */
  public long gainBlocks(int count) {
    return Math.max(0, capacityUnits(count) - capacityUnits()) / UNITS_PER_PAGE;
  }

  /**
   * A large checkpoint record counts four times: the current one, the previous one until it is
   * freed, and twice in {@link SegmentReserve#FOREGROUND}. The charge starts at half a segment and
   * is complete when that reserve first rises.
   */
  private long checkpointCharge() {
    long record = segments.checkpointUnits();
    return 4 * Math.clamp(2 * record - segments.payloadUnits(), 0, record);
  }

  /** Capacity in blocks, ignoring index overhead. */
  public long capacityBlocks() {
    return capacityUnits() / UNITS_PER_PAGE;
  }

  public long reservedBlocks() {
    return reserved;
  }

  /**
   * Blocks that can still be reserved.
   *
   * @param deadUnits dead space that still counts as live
   */
  public long freeBlocks(long deadUnits) {
    long used =
        segments.liveTotal()
            - deadUnits
            + (queued + reserved) * UNITS_PER_BLOCK
            + replicas * UNITS_PER_REPLICA;
    return Math.max(0, (capacityUnits() - checkpointCharge() - used) / UNITS_PER_BLOCK);
  }

  public boolean reserve(int blocks, long deadUnits) {
    check(blocks >= 0, "Negative reservation: %s blocks", blocks);
    if (blocks > freeBlocks(deadUnits)) {
      return false;
    }
    reserved += blocks;
    return true;
  }

  /** The free blocks that this use must leave. */
  public long floorBlocks(SpaceUse use) {
    return use.floorBlocks(capacityBlocks(), replicas);
  }

  public void unreserve(int blocks) {
    check(blocks <= reserved, "Released %s blocks, but only %s are reserved", blocks, reserved);
    reserved -= blocks;
  }

  public void addQueued(int blocks) {
    queued += blocks;
  }

  public void addReplicas(int change) {
    replicas += change;
  }

  public int blocksPerReplica() {
    return UNITS_PER_REPLICA / UNITS_PER_PAGE;
  }
}
