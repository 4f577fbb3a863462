package io.ashlar.store.map;

/**
 * Allocates off-heap slots for index pages and evicts the least recently used. Invariant: a page
 * that is pinned, dirty, being written or has cached children is never evicted. Loop thread only.
 */
final class ResidentPages {

  private static final int EVICTION_TRIES = 64;

  private final CacheBudget budget;
  private final DirtyPages dirty;

  private final SlabAllocator leafSlots = new SlabAllocator(Leaf.SLOT_BYTES);
  private final SlabAllocator wideSlots = new SlabAllocator(Leaf.WIDE_SLOT_BYTES);
  private final SlabAllocator midSlots = new SlabAllocator(InteriorPage.SLOT_BYTES);
  private final PageList leaves = new PageList(PageList.BY_USE);
  private final PageList mids = new PageList(PageList.BY_USE);

  ResidentPages(CacheBudget budget, DirtyPages dirty) {
    this.budget = budget;
    this.dirty = dirty;
  }

  void touch(Node node) {
    (node.isLeaf() ? leaves : mids).touch(node);
  }

  /** Bytes of cached index pages. */
  long usedBytes() {
    return leafSlots.usedBytes() + wideSlots.usedBytes() + midSlots.usedBytes();
  }

  Leaf newLeaf(VolumeMap map, long extent) {
    Leaf leaf =
        new Leaf(map.mid(extent), VolumeMap.indexInMid(extent), leafSlots, leafSlots.allocate());
    leaf.mid.attach(leaf);
    leaves.add(leaf);
    return leaf;
  }

  InteriorPage newInterior(VolumeMap map, long extent) {
    long number = extent >>> InteriorPage.LEAVES_SHIFT;
    Shard shard = map.shardForWrite(number);
    InteriorPage mid =
        new InteriorPage(map, shard, VolumeMap.indexInShard(number), midSlots, midSlots.allocate());
    shard.attach(mid);
    mids.add(mid);
    return mid;
  }

  void evictExcept(Node node) {
    node.pins++;
    evict();
    node.pins--;
  }

  void evict() {
    // Dense volumes need one interior page in 256, so leaves may use the rest of that share.
    evict(leaves, budget.leafBytesMax() + Math.max(0, budget.midBytesMax() - mids.bytes()));
    evict(mids, budget.midBytesMax());
  }

  private void evict(PageList chain, long bytesMax) {
    for (int i = 0; i < EVICTION_TRIES && chain.bytes() > bytesMax; i++) {
      Node node = chain.oldest();
      if (mayBeEvicted(node)) {
        remove(node);
      } else {
        chain.touch(node);
      }
    }
  }

  private static boolean mayBeEvicted(Node node) {
    return node.pins == 0 && !node.dirty && !node.inCheckpoint && !node.writing && node.childless();
  }

  /** Removes a page from the cache, saving its image if the running checkpoint needs it. */
  void remove(Node node) {
    if (node.inCheckpoint && node.frozen == null) {
      FrozenMaps.saveImage(node);
    }
    node.dead = true;
    if (node.dirty) {
      dirty.markClean(node);
    }
    if (node instanceof Leaf leaf) {
      leaf.mid.detach(leaf);
      leaves.remove(leaf);
      slotsOf(leaf).free(leaf.slot);
    } else {
      InteriorPage mid = (InteriorPage) node;
      mid.shard.detach(mid);
      mids.remove(mid);
      midSlots.free(mid.slot);
    }
  }

  private SlabAllocator slotsOf(Leaf leaf) {
    return leaf.wide() ? wideSlots : leafSlots;
  }

  /** Moves a leaf to a slot with space for block encodings. */
  void widen(Leaf leaf) {
    int former = leaf.slot;
    leaves.remove(leaf);
    dirty.widen(leaf, wideSlots);
    leafSlots.free(former);
    leaves.add(leaf);
  }
}
