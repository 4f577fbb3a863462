package io.ashlar.store.map;

/**
 * Allocates off-heap slots for index pages and evicts the least recently used. Invariant: a page
 * that is pinned, dirty, being written or has cached children is never evicted. Loop thread only.
 */
final class ResidentPages {

  private static final int EVICTION_TRIES = 64;

  private final CacheBudget budget;
  private final DirtyPages dirty;

  private final SlotMemory leafSlots = new SlotMemory(Leaf.SLOT_BYTES);
  private final SlotMemory wideSlots = new SlotMemory(Leaf.WIDE_SLOT_BYTES);
  private final SlotMemory midSlots = new SlotMemory(Mid.SLOT_BYTES);
  private final NodeChain leaves = new NodeChain(NodeChain.BY_USE);
  private final NodeChain mids = new NodeChain(NodeChain.BY_USE);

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
        new Leaf(map.mid(extent), VolumeMap.indexInMid(extent), leafSlots, leafSlots.take());
    leaf.mid.attach(leaf);
    leaves.add(leaf);
    return leaf;
  }

  Mid newMid(VolumeMap map, long extent) {
    long number = extent >>> Mid.LEAVES_SHIFT;
    Shard shard = map.shardForWrite(number);
    Mid mid = new Mid(map, shard, VolumeMap.indexInShard(number), midSlots, midSlots.take());
    shard.attach(mid);
    mids.add(mid);
    return mid;
  }

  void keeping(Node node) {
    node.pins++;
    shrink();
    node.pins--;
  }

  void shrink() {
    shrink(leaves, budget.leafBytesMax());
    shrink(mids, (long) budget.midsMax() * Mid.SLOT_BYTES);
  }

  private void shrink(NodeChain chain, long bytesMax) {
    for (int i = 0; i < EVICTION_TRIES && chain.bytes() > bytesMax; i++) {
      Node node = chain.oldest();
      if (mayBeEvicted(node)) {
        forget(node);
      } else {
        chain.touch(node);
      }
    }
  }

  private static boolean mayBeEvicted(Node node) {
    return node.pins == 0 && !node.dirty && !node.inCheckpoint && !node.writing && node.childless();
  }

  /** Removes a page from the cache, saving its image if the running checkpoint needs it. */
  void forget(Node node) {
    if (node.inCheckpoint && node.frozen == null) {
      FrozenMaps.keep(node);
    }
    node.dead = true;
    if (node.dirty) {
      dirty.clean(node);
    }
    if (node instanceof Leaf leaf) {
      leaf.mid.detach(leaf);
      leaves.remove(leaf);
      slotsOf(leaf).give(leaf.slot);
    } else {
      Mid mid = (Mid) node;
      mid.shard.detach(mid);
      mids.remove(mid);
      midSlots.give(mid.slot);
    }
  }

  private SlotMemory slotsOf(Leaf leaf) {
    return leaf.wide() ? wideSlots : leafSlots;
  }

  /** Moves a leaf to a slot with space for block encodings. */
  void widen(Leaf leaf) {
    int former = leaf.slot;
    leaves.remove(leaf);
    dirty.widen(leaf, wideSlots);
    leafSlots.give(former);
    leaves.add(leaf);
  }
}
