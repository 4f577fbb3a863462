package io.ashlar.store.map;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;
import static io.ashlar.model.Blocks.EXTENT_SHIFT;

import io.ashlar.model.Version;

/**
 * Turns ranges of a {@link VolumeMap} into tombstones, at the highest level of the tree that they
 * cover. Loop thread only.
 *
 * @param keeper receives what is replaced
 * @param version of the tombstones; 0 unmaps
 */
record RangeAssignment(VolumeMap map, MapCache cache, Keeper keeper, long version) {

  void assign(long first, long end) {
    MapWalk.over(
        first,
        end,
        (from, until) -> {
          long extent = from >>> EXTENT_SHIFT;
          if (MapWalk.isWholeMid(from, until) && map.mid(extent) == null && skipsMid(extent)) {
            assignMid(from, until);
          } else {
            assignInMid(from, until);
          }
        });
  }

  /**
   * Adds tombstones to a snapshot's map without replacing data. The oldest tombstone of a block
   * wins, and one that meets data moves on to an older snapshot, which may still need it (I32).
   */
  void addTombstones(long first, long end) {
    MapWalk.over(first, end, this::addInMid);
  }

  private void addInMid(long first, long end) {
    long block = first;
    while (block < end) {
      map.loadNow(block, block + 1);
      long extent = block >>> EXTENT_SHIFT;
      long uniformEnd =
          map.mid(extent) == null
              ? end
              : map.leaf(extent) == null ? Math.min(end, MapWalk.endOfExtent(block)) : block + 1;
      if (map.place(block) != Place.NONE) {
        keeper.retainTombstones(block, uniformEnd, version, Version.NONE);
      } else if (map.version(block) == Version.NONE || map.version(block) > version) {
        map.assign(block, uniformEnd, version);
      }
      block = uniformEnd;
    }
  }

  /** Whether one reference can replace this interior page unread. */
  boolean skipsMid(long firstExtent) {
    long word = map.midWord(firstExtent);
    // An unmapped extent of the volume must keep its version, for later resyncs.
    boolean fits =
        version == 0
            ? word == NodeWord.NONE || (word == NodeWord.TOMBSTONES && map.snapshot() != 0)
            : version >= map.midVersion(firstExtent);
    return fits && !mustDescendIntoMid(keeper, word);
  }

  /** A stored interior page may list lost leaves, which its count of blocks does not show. */
  static boolean mustDescendIntoMid(Keeper keeper, long word) {
    return !keeper.isEmpty() && (NodeWord.isNode(word) || word == NodeWord.LOST);
  }

  /** Whether a snapshot may need something in this leaf. */
  static boolean mustDescend(Keeper keeper, long word) {
    boolean retained =
        NodeWord.isNode(word) && (NodeWord.mappedBlocks(word) > 0 || keeper.keepsTombstones());
    return !keeper.isEmpty() && (retained || word == NodeWord.LOST);
  }

  private void assignMid(long first, long end) {
    long extent = first >>> EXTENT_SHIFT;
    long word = map.midWord(extent);
    if (word == NodeWord.NONE && version == 0) {
      return;
    }
    if (word == NodeWord.TOMBSTONES) {
      keeper.retainTombstones(first, end, map.storedMidVersion(extent), version);
    }
    long number = VolumeMap.midOf(extent);
    map.reclaimSubtree(false, number, word);
    Shard shard = map.shardForWrite(number);
    shard.setWord(
        VolumeMap.indexInShard(number), version == 0 ? NodeWord.NONE : NodeWord.TOMBSTONES);
    shard.setVersion(VolumeMap.indexInShard(number), version);
  }

  private void assignInMid(long first, long end) {
    long extent = first >>> EXTENT_SHIFT;
    InteriorPage mid = map.mid(extent) != null ? map.mid(extent) : cache.loadInterior(map, extent);
    cache.markDirty(mid);
    for (long block = first; block < end; ) {
      long until = Math.min(end, MapWalk.endOfExtent(block));
      assignInExtent(mid, block, until);
      map.raiseVersions(mid, VolumeMap.indexInMid(block >>> EXTENT_SHIFT), version);
      block = until;
    }
  }

  private void assignInExtent(InteriorPage mid, long first, long end) {
    long extent = first >>> EXTENT_SHIFT;
    int index = VolumeMap.indexInMid(extent);
    Leaf leaf = mid.leaf(index);
    boolean whole = end - first == EXTENT_BLOCKS;
    if (leaf == null && whole && !mustDescend(keeper, mid.word(index))) {
      if (mid.word(index) == NodeWord.TOMBSTONES) {
        keeper.retainTombstones(first, end, mid.version(index), version);
      }
      map.reclaimSubtree(true, extent, mid.word(index));
      mid.setWord(index, NodeWord.NONE);
      if (version == 0) {
        return;
      }
      if (version >= mid.version(index)) {
        mid.setWord(index, NodeWord.TOMBSTONES);
        return;
      }
    }
    Leaf filled = leaf != null ? leaf : cache.loadLeaf(map, extent);
    cache.markDirty(filled);
    for (long block = first; block < end; block++) {
      map.clear(keeper, filled, VolumeMap.inLeaf(block), version);
    }
  }
}
