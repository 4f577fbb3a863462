package io.ashlar.store.pool;

import io.ashlar.model.Blocks;
import io.ashlar.store.SpaceUse;
import io.ashlar.store.engine.LogReplica;

/**
 * A {@link Part}'s reservation. A writing replica reserves and releases space on every disk all the
 * time, so on an offloaded disk it keeps a stock for a moment, instead of calling the store.
 * Invariant: the store has reserved the stock too. The pool's loop only.
 */
final class ReservedAhead {
  private static final int AHEAD_BLOCKS_MAX = 8192;

  /** A stock takes at most this part of the free space, so that it fills no disk for others. */
  private static final int FREE_SPACE_DIVISOR = 64;

  private static final long KEPT_NANOS = 100_000_000;

  private final PoolDisk disk;
  private final LogReplica log;
  private final PartChannel channel;
  private boolean stocked;
  private int stockBlocks;

  ReservedAhead(PoolDisk disk, LogReplica log, PartChannel channel) {
    this.disk = disk;
    this.log = log;
    this.channel = channel;
  }

  boolean reserve(int blocks, SpaceUse use) {
    if (use == SpaceUse.GROWTH && disk.store().strand().isOffloaded()) {
      if (stockBlocks < blocks) {
        restock(blocks - stockBlocks);
      }
      if (stocked && stockBlocks >= blocks) {
        stockBlocks -= blocks;
        return true;
      }
    }
    returnStock();
    return channel.get(() -> log.reserve(blocks, use));
  }

  void unreserve(int blocks) {
    if (stocked) {
      stockBlocks += blocks;
    } else {
      channel.post(() -> log.unreserve(blocks));
    }
  }

  private void restock(int missingBlocks) {
    int gained = channel.get(() -> reserveAhead(missingBlocks));
    stockBlocks += gained;
    if (gained > 0 && !stocked) {
      stocked = true;
      disk.after(KEPT_NANOS, this::returnStock);
    }
  }

  /** Within the strand. Returns 0 on a nearly full disk, where each request must ask the store. */
  private int reserveAhead(int missingBlocks) {
    long freeBlocks = disk.space().freeBytes() / Blocks.BLOCK_BYTES;
    int blocks = (int) Math.min(AHEAD_BLOCKS_MAX, freeBlocks / FREE_SPACE_DIVISOR);
    return blocks >= missingBlocks && log.reserve(blocks, SpaceUse.GROWTH) ? blocks : 0;
  }

  private void returnStock() {
    if (stocked) {
      stocked = false;
      unreserve(stockBlocks);
      stockBlocks = 0;
    }
  }
}
