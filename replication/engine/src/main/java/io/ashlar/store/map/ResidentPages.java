package io.ashlar.store.map;

import io.ashlar.budget.NodeBudget;
import java.util.List;

/**
 * Allocates off-heap slots for expanded index pages, and evicts the least recently used to the
 * {@link CompactPages}. Invariant: a page that is pinned, dirty or being written is never evicted,
 * nor is its parent. Loop thread only.
 */
final class ResidentPages {

  private static final int EVICTION_TRIES = 64;

  /** In a full cache, clean pages stay expanded in this fraction of it. */
  private static final int EXPANDED_FRACTION = 16;

  /** Each expanded page is an object, and many of them lengthen full collections. */
  private static final long EXPANDED_BYTES_MAX = 256 << 20;

  private final CacheBudget budget;
  private final DirtyPages dirty;

  private final NodeBudget shared;
  private final SlabAllocator leafSlots;
  private final SlabAllocator wideSlots;
  private final SlabAllocator midSlots;
  private final CompactPages compact;
  private final BufferBudget buffer;

  /** Also has the snapshots' interior pages, which are sparse, and small in compact form. */
  private final PageList leaves = new PageList(PageList.BY_USE);

  private final PageList mids = new PageList(PageList.BY_USE);

  ResidentPages(
      CacheBudget budget,
      DirtyPages dirty,
      CompactPages compact,
      BufferBudget buffer,
      NodeBudget shared) {
    this.compact = compact;
    this.buffer = buffer;
    this.shared = shared;
    this.leafSlots = new SlabAllocator(Leaf.SLOT_BYTES, shared);
    this.wideSlots = new SlabAllocator(Leaf.WIDE_SLOT_BYTES, shared);
    this.midSlots = new SlabAllocator(InteriorPage.SLOT_BYTES, shared);
    this.budget = budget;
    this.dirty = dirty;
  }

  void touch(Node node) {
    node.used = true;
    listOf(node).touch(node);
  }

  /** Lets a page that only the sweep has needed go first. */
  void demoteIfUnused(Node node) {
    if (node.isLeaf() && !node.used && !node.dead) {
      leaves.demote(node);
    }
  }

  private PageList listOf(Node node) {
    return node.isLeaf() || node.map.snapshot() != 0 ? leaves : mids;
  }

  /** Bytes of cached index pages and buffered updates. */
  long usedBytes() {
    return leaves.bytes() + mids.bytes() + compact.usedBytes() + buffer.heapBytes();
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
    compact.abandon();
  }

  boolean isCompact(PageKey key) {
    return NodeWord.isNode(key.word()) && compact.contains(key.word());
  }

  /** Expands a page that {@link #isCompact}. A leaf's interior page must be expanded. */
  Node expand(PageKey key) {
    long word = key.word();
    Node node = newPage(key);
    if (node instanceof Leaf leaf && compact.isWide(word)) {
      widen(leaf);
    }
    compact.expand(word, node);
    node.used = true;
    evictExcept(node);
    return node;
  }

  Node newPage(PageKey key) {
    return key.leaf() ? newLeaf(key.map(), key.number()) : newInterior(key.map(), key.extent());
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
    listOf(mid).add(mid);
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

  void evict(int tries) {
    long guaranteed = shared.guaranteedCacheBytes(budget.bytes());
    int blocked = 0;
    for (int i = 0; i < tries; i++) {
      boolean full = usedBytes() > guaranteed && shared.spareCacheBytes() < 0;
      if (!full && cleanExpandedBytes() <= EXPANDED_BYTES_MAX) {
        return;
      }
      boolean otherKind = blocked % 4 == 3; // all pages of one kind may be dirty or pinned
      if (full && !compact.isEmpty() && (blocked % 8 == 7 || !hasSpareExpanded())) {
        compact.evictOldest();
      } else if (!evictExpanded(otherKind)) {
        blocked++;
      }
    }
  }

  private long cleanExpandedBytes() {
    return leaves.bytes() - dirty.leafBytes();
  }

  /** Whether compacting pages still makes room, so that those of the sweep displace no others. */
  private boolean isRoomy() {
    return cleanExpandedBytes() > usedBytes() / 4;
  }

  private boolean hasSpareExpanded() {
    return cleanExpandedBytes() > usedBytes() / EXPANDED_FRACTION || hasManyMids();
  }

  /** A volume's interior page serves 256 leaves, so those go first while they have more memory. */
  private boolean hasManyMids() {
    return mids.bytes() > leaves.bytes() + compact.usedBytes();
  }

  private boolean evictExpanded(boolean otherKind) {
    PageList chain = leaves.size() == 0 || hasManyMids() != otherKind ? mids : leaves;
    Node node = chain.oldest();
    if (node == null) {
      return false;
    }
    if (!tryEvict(node, true)) {
      chain.touch(node);
      return false;
    }
    return true;
  }

  /** Evicts a page together with its leaves, or else nothing. */
  boolean tryEvict(Node node) {
    return tryEvict(node, false);
  }

  private boolean tryEvict(Node node, boolean keep) {
    if (!node.isEvictable()) {
      return false;
    }
    if (node instanceof InteriorPage mid) {
      List<Leaf> children = mid.cachedLeaves();
      if (!children.stream().allMatch(Node::isEvictable)) {
        return false;
      }
      children.forEach(leaf -> evictClean(leaf, keep));
    }
    evictClean(node, keep);
    return true;
  }

  private void evictClean(Node node, boolean keep) {
    if (keep && (node.used || !node.isLeaf() || isRoomy()) && NodeWord.isNode(node.word())) {
      compact.add(node);
    }
    remove(node);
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
      listOf(mid).remove(mid);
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
