package io.ashlar.store;

import static io.ashlar.model.Invariants.check;
import static io.ashlar.store.Segments.UNITS_A_PAGE;

/**
 * Admission control for thin provisioning: counts live, queued and reserved space in units of 16
 * bytes.
 *
 * <p>Invariant: capacity excludes the reserved segments and part of every other one, so even a full
 * disk has a segment whose cleaning gains space, and every reservation can be honoured. Loop thread
 * only.
 */
final class SpaceBudget {
  /** One open segment per stream, plus the foreground {@link SegmentReserve}. */
  static final int SEGMENTS_KEPT_BACK = 8;

  private static final int FILL_PERCENT = 88;

  /** A block with its worst-case index overhead. */
  private static final int UNITS_A_BLOCK = UNITS_A_PAGE + 14;

  /** A replica's metadata and its share of a checkpoint. */
  private static final int UNITS_A_REPLICA = 2 * UNITS_A_PAGE;

  private final Segments segments;
  private final long unitsPerSegment;
  private long reserved;
  private long queued;
  private long replicas;

  SpaceBudget(Segments segments) {
    this.segments = segments;
    this.unitsPerSegment = (long) segments.payloadUnits() * FILL_PERCENT / 100;
  }

  private long capacityUnits() {
    int usable = segments.count() - SEGMENTS_KEPT_BACK - segments.count() / 64;
    return Math.max(0, usable) * unitsPerSegment;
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
  long capacityBlocks() {
    return capacityUnits() / UNITS_A_PAGE;
  }

  long reservedBlocks() {
    return reserved;
  }

  /**
   * Blocks that can still be reserved.
   *
   * @param deadUnits dead space that still counts as live
   */
  long freeBlocks(long deadUnits) {
    long used =
        segments.liveTotal()
            - deadUnits
            + (queued + reserved) * UNITS_A_BLOCK
            + replicas * UNITS_A_REPLICA;
    return Math.max(0, (capacityUnits() - checkpointCharge() - used) / UNITS_A_BLOCK);
  }

  boolean reserve(int blocks, long deadUnits) {
    check(blocks >= 0, "Negative reservation: %s blocks", blocks);
    if (blocks > freeBlocks(deadUnits)) {
      return false;
    }
    reserved += blocks;
    return true;
  }

  void unreserve(int blocks) {
    check(blocks <= reserved, "Released %s blocks, but only %s are reserved", blocks, reserved);
    reserved -= blocks;
  }

  void queued(int blocks) {
    queued += blocks;
  }

  void replicas(int change) {
    replicas += change;
  }

  int blocksAReplica() {
    return UNITS_A_REPLICA / UNITS_A_PAGE;
  }
}
