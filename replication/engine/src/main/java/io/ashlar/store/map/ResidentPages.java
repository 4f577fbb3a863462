package io.ashlar.store.map;

import io.ashlar.budget.NodeBudget;
import java.util.List;

/**
 * Allocates off-heap slots for index pages and evicts the least recently used. Invariant: a page
 * that is pinned, dirty or being written is never evicted, nor is its parent. Loop thread only.
 */
final class ResidentPages {

  private static final int EVICTION_TRIES = 64;

  private final CacheBudget budget;
  private final DirtyPages dirty;

  private final NodeBudget shared;
  private final SlabAllocator leafSlots;
  private final SlabAllocator wideSlots;
  private final SlabAllocator midSlots;
  private final PageList leaves = new PageList(PageList.BY_USE);
  private final PageList mids = new PageList(PageList.BY_USE);

  ResidentPages(CacheBudget budget, DirtyPages dirty, NodeBudget shared) {
    this.shared = shared;
    this.leafSlots = new SlabAllocator(Leaf.SLOT_BYTES, shared);
    this.wideSlots = new SlabAllocator(Leaf.WIDE_SLOT_BYTES, shared);
    this.midSlots = new SlabAllocator(InteriorPage.SLOT_BYTES, shared);
    this.budget = budget;
    this.dirty = dirty;
  }

  void touch(Node node) {
    (node.isLeaf() ? leaves : mids).touch(node);
  }

  /** Bytes of cached index pages. */
  long usedBytes() {
    return leaves.bytes() + mids.bytes();
  }

  /** The disk's share, or more while other disks do not use theirs. */
  long limitBytes() {
    return shared == NodeBudget.NONE
        ? budget.bytes()
        : Math.max(
            shared.guaranteedCacheBytes(budget.bytes()), usedBytes() + shared.spareCacheBytes());
  }

  void abandon() {
    List.of(leafSlots, wideSlots, midSlots).forEach(SlabAllocator::abandon);
  }

  Leaf newLeaf(VolumeMap map, long extent) {
    Leaf leaf = new Leaf(map.mid(extent), VolumeMap.indexInMid(extent));
    leafSlots.allocate(leaf);
    leaf.mid.attach(leaf);
    leaves.add(leaf);
    return leaf;
  }

  InteriorPage newInterior(VolumeMap map, long extent) {
    long number = extent >>> InteriorPage.LEAVES_SHIFT;
    Shard shard = map.shardForWrite(number);
    InteriorPage mid = new InteriorPage(map, shard, VolumeMap.indexInShard(number));
    midSlots.allocate(mid);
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
    evict(EVICTION_TRIES);
  }

  /** An interior page serves 256 leaves, so those go first until they have half of the cache. */
  void evict(int tries) {
    long guaranteed = shared.guaranteedCacheBytes(budget.bytes());
    int blocked = 0;
    for (int i = 0; i < tries && usedBytes() > guaranteed && shared.spareCacheBytes() < 0; i++) {
      boolean otherKind = blocked % 4 == 3; // all pages of one kind may be dirty
      PageList chain =
          leaves.size() == 0 || (mids.bytes() > leaves.bytes()) != otherKind ? mids : leaves;
      Node node = chain.oldest();
      if (!tryEvict(node)) {
        chain.touch(node);
        blocked++;
      }
    }
  }

  /** Evicts a page together with its leaves, or else nothing. */
  boolean tryEvict(Node node) {
    if (!node.isEvictable()) {
      return false;
    }
    if (node instanceof InteriorPage mid) {
      List<Leaf> children = mid.cachedLeaves();
      if (!children.stream().allMatch(Node::isEvictable)) {
        return false;
      }
      children.forEach(this::remove);
    }
    remove(node);
    return true;
  }

  /** Removes a page from the cache, saving its image if the running checkpoint needs it. */
  void remove(Node node) {
    dirty.preserve(node);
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
