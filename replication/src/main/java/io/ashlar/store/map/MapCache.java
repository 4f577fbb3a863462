package io.ashlar.store.map;

import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The write-back cache of index pages for all block maps of a disk. {@link PageLoader} reads pages,
 * {@link ResidentPages} evicts them, and {@link DirtyPages} writes them out. This class applies
 * backpressure: writers queue in order while too many pages are dirty, which bounds memory. Loop
 * thread only.
 */
public final class MapCache {

  /** The kind of access, which decides what to load. */
  public enum Need {
    /** Look up blocks. */
    READ,
    /** Update individual blocks. */
    WRITE,
    /** {@link VolumeMap#assign}, which skips fully covered pages. */
    ASSIGN,
    /** Update extent versions; needs only interior pages. */
    RAISE,
    /** Read interior pages. */
    ABOVE
  }

  /** Receives a hold that the caller must release, or null after {@link MapCache#fail}. */
  public interface HoldCallback {
    void done(Hold hold);
  }

  private final NodeStore store;
  private final CacheBudget budget;
  private final DirtyPages dirty;
  private final ResidentPages resident;
  private final PageLoader loader;
  private final ArrayDeque<PinRequest> waiting = new ArrayDeque<>();
  private long lookups;

  /**
   * @param budgetBytes memory for index pages; raised to the minimum that a few operations need
   */
  public MapCache(NodeStore store, long budgetBytes) {
    this.store = store;
    this.budget = CacheBudget.of(budgetBytes);
    this.dirty = new DirtyPages(store, budget.forDirtyPages());
    this.resident = new ResidentPages(budget, dirty);
    this.loader = new PageLoader(store, resident);
  }

  NodeStore store() {
    return store;
  }

  /** Bytes of cached index pages. */
  public long usedBytes() {
    return resident.usedBytes();
  }

  public long limitBytes() {
    return budget.leafBytesMax() + budget.midBytesMax();
  }

  /** Blocks that reads, writes and garbage collection have looked up. */
  public long lookups() {
    return lookups;
  }

  /** Index pages read from the disk since recovery, for any purpose. */
  public long misses() {
    return loader.reads();
  }

  /** An upper bound on the index bytes that a checkpoint would write now. */
  public long dirtyBytes() {
    return dirty.dirtyBytes();
  }

  /** Drops all waiters without calling them. */
  public void stop() {
    waiting.clear();
    loader.stop();
  }

  /** Fails all current and future waiters. */
  public void fail() {
    Set<PinRequest> all = new LinkedHashSet<>(waiting);
    all.addAll(loader.stop());
    waiting.clear();
    all.forEach(PinRequest::fail);
  }

  /**
   * Loads and pins the index pages of a block range. Calls back inside the call on a cache hit.
   * Writers wait while too many pages are dirty (backpressure).
   *
   * @param version the version for {@link VolumeMap#assign}; otherwise unused
   */
  public void hold(
      VolumeMap map, long firstBlock, long endBlock, Need need, long version, HoldCallback done) {
    PinRequest request =
        new PinRequest(loader, resident, map, firstBlock, endBlock, need, version, done);
    if (need == Need.READ || need == Need.WRITE) {
      lookups += endBlock - firstBlock;
    }
    if (need != Need.READ && (!waiting.isEmpty() || dirty.tooDirty())) {
      waiting.add(request);
      store.cleaningNeeded();
    } else {
      request.advance();
    }
  }

  /** Bypasses backpressure, for garbage collection. */
  public void holdAtOnce(
      VolumeMap map, long firstBlock, long endBlock, Need need, HoldCallback done) {
    lookups += endBlock - firstBlock;
    new PinRequest(loader, resident, map, firstBlock, endBlock, need, 0, done).advance();
  }

  /** Loads and pins one interior page if it exists, bypassing backpressure. */
  public void holdMid(VolumeMap map, long number, HoldCallback done) {
    long first = number << InteriorPage.LEAVES_SHIFT << io.ashlar.model.Blocks.EXTENT_SHIFT;
    new PinRequest(loader, resident, map, first, first + 1, Need.ABOVE, 0, done).advance();
  }

  private void admitWaiting() {
    while (!waiting.isEmpty() && !dirty.tooDirty()) {
      waiting.poll().advance();
    }
  }

  /** A set of extents to prefetch, limited to what fits in the cache. */
  public final class Wanted {
    private final Set<PageKey> leavesWanted = new LinkedHashSet<>();
    private final Set<PageKey> midsWanted = new LinkedHashSet<>();

    private Wanted() {}

    public void add(VolumeMap map, long extent) {
      leavesWanted.add(new PageKey(map, true, extent));
      midsWanted.add(new PageKey(map, false, extent >>> InteriorPage.LEAVES_SHIFT));
    }

    public boolean isFull() {
      return leavesWanted.size() >= budget.leavesMax() / 4
          || midsWanted.size() >= budget.midsMax() / 4;
    }
  }

  public Wanted wanted() {
    return new Wanted();
  }

  /** Prefetches with blocking I/O, during recovery. */
  public void loadNow(Wanted wanted) {
    loader.loadNow(wanted.midsWanted, wanted.leavesWanted);
  }

  Leaf loadLeaf(VolumeMap map, long extent) {
    return loader.loadLeaf(map, extent);
  }

  InteriorPage loadInterior(VolumeMap map, long extent) {
    return loader.loadInterior(map, extent);
  }

  void remove(Node node) {
    resident.remove(node);
  }

  void widen(Leaf leaf) {
    resident.widen(leaf);
  }

  void markDirty(Node node) {
    dirty.markDirty(node);
  }

  /**
   * Whether so many leaves have changed since the last checkpoint that replay would far exceed the
   * memory budget.
   */
  public boolean wantsCheckpoint() {
    return dirty.wantsCheckpoint();
  }

  /** Whether dirty pages should be flushed with {@link #takeToClean}. */
  public boolean needsCleaning() {
    return dirty.needsFlush();
  }

  /** Encodes the oldest dirty pages into the buffer, so that they can be evicted once written. */
  public List<NodeWrite> takeToClean(NodeBuffer into) {
    return dirty.takeToFlush(into);
  }

  /** Completes a page write and updates the parent's reference. */
  public void written(NodeWrite write, long word) {
    dirty.written(write, word);
    resident.evict();
    admitWaiting();
  }

  /**
   * Captures all dirty pages for a checkpoint. No page write may be in flight.
   *
   * @param live receives the changes in live space that the checkpoint's pages cause
   */
  public FrozenMaps freeze(Iterable<VolumeMap> maps, FrozenMaps.LiveTable live) {
    return dirty.freeze(maps, live);
  }

  /** Ends the checkpoint and admits waiting writers. */
  public void thawed() {
    dirty.thawed();
    resident.evict();
    admitWaiting();
  }
}
