package io.ashlar.store.pool;

import io.ashlar.model.Address;
import io.ashlar.model.Spread;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Routes block ranges to disks. Invariant: routing follows only the durable shard table ({@link
 * Spread}), plus mirroring for a running move. Loop thread only.
 */
final class ShardRouter {
  private Spread spread = Spread.NONE;

  /** Indexed by shard table slot; null for a missing disk. */
  private PoolDisk[] bySlot = {};

  private boolean complete;
  private Optional<ShardMove> move = Optional.empty();

  /** Call when the shard table or the working disks change. */
  void update(Spread next, Set<PoolDisk> there) {
    spread = next;
    bySlot = new PoolDisk[spread.disks().size()];
    for (PoolDisk disk : there) {
      int slot = spread.disks().indexOf(disk.id());
      if (slot >= 0) {
        bySlot[slot] = disk;
      }
    }
    complete = spread.isComplete(id -> there.stream().anyMatch(disk -> disk.id() == id));
  }

  void move(Optional<ShardMove> next) {
    move = next;
  }

  Optional<ShardMove> move() {
    return move;
  }

  Spread spread() {
    return spread;
  }

  /** Whether every allocated shard is on a working disk. */
  boolean isComplete() {
    return complete;
  }

  /** Both disks of a move are needed until it ends. */
  boolean needs(PoolDisk disk) {
    return spread.countOn(disk.id()) > 0 || move.filter(it -> it.involves(disk)).isPresent();
  }

  /** Null if the shard is unallocated or its disk is missing. */
  PoolDisk diskOf(long block) {
    int slot = spread.slot(shardOf(block));
    return slot < 0 ? null : bySlot[slot];
  }

  /** Whether the range has a shard without a disk whose aborted move is still cleaning up. */
  boolean isAwaitingCleanup(long first, long end) {
    return move.map(ShardMove::shard)
        .filter(shard -> shard >= shardOf(first) && shard <= shardOf(end - 1))
        .filter(this::isAwaitingCleanup)
        .isPresent();
  }

  /** Whether the shard's disk failed during a move that has not ended. */
  boolean isAwaitingCleanup(int shard) {
    return move.filter(it -> it.shard() == shard).isPresent()
        && diskOf(spread.firstBlock(shard)) == null;
  }

  private int shardOf(long address) {
    return spread.shardOf(Address.block(address));
  }

  boolean isPlaced(long first, long end) {
    for (int shard = shardOf(first); shard <= shardOf(end - 1); shard++) {
      if (!spread.isPlaced(shard)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Splits a range by disk, in ascending order. Snapshot blocks are on the same disk as their
   * shard.
   */
  List<DiskRange> split(long first, long end) {
    long snapshot = first - Address.block(first);
    if (snapshot != 0) {
      List<DiskRange> ranges = split(first - snapshot, end - snapshot);
      return ranges.size() == 1 // every read of a linked clone
          ? List.of(ranges.getFirst().shifted(snapshot))
          : ranges.stream().map(range -> range.shifted(snapshot)).toList();
    }
    int shard = spread.shardOf(first);
    if (end <= spread.endBlock(shard)) {
      return List.of(route(shard, first, end));
    }
    List<DiskRange> all = new ArrayList<>();
    for (long at = first; at < end; shard++) {
      long until = Math.min(end, spread.endBlock(shard));
      DiskRange next = route(shard, at, until);
      if (!all.isEmpty() && all.getLast().isFollowedBy(next)) {
        all.set(all.size() - 1, all.getLast().with(next));
      } else {
        all.add(next);
      }
      at = until;
    }
    return List.copyOf(all);
  }

  private DiskRange route(int shard, long first, long end) {
    int slot = spread.slot(shard);
    PoolDisk disk = slot < 0 ? null : bySlot[slot];
    boolean mirrored = move.isPresent() && move.get().mirrors(shard, disk);
    PoolDisk mirror = mirrored ? move.get().to() : null;
    return new DiskRange(first, end, spread.isPlaced(shard), disk, mirror);
  }
}
