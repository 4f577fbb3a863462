package io.ashlar.store.map;

import io.ashlar.budget.NodeBudget;
import java.nio.ByteBuffer;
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
    ABOVE,
    /** Like {@link #READ}, after a merge of all buffered updates in the volume's map. */
    MERGE,
    /** Like {@link #MERGE}, for the sweep, whose leaves are not worth keeping. */
    SWEEP
  }

  /** Receives a hold that the caller must release, or null after {@link MapCache#fail}. */
  public interface HoldCallback {
    void done(Hold hold);
  }

  /** Bounds the pause of {@link #shrink} to a few milliseconds. */
  private static final int SHRINK_PAGES = 16_384;

  private final NodeStore store;
  private final ReplayCost replay;
  private final CacheBudget budget;
  private final DirtyPages dirty;
  private final ResidentPages resident;
  private final PageLoader loader;
  private final BufferBudget buffer;
  private final CompactPages compact;
  private final ArrayDeque<PinRequest> waiting = new ArrayDeque<>();
  private long lookups;

  /** A cache that also borrows what the node's other disks do not use. */
  public MapCache(NodeStore store, long budgetBytes, NodeBudget node) {
    this.store = store;
    this.budget = CacheBudget.of(budgetBytes);
    this.buffer = new BufferBudget(budget);
    this.replay = new ReplayCost(budget, buffer, node);
    this.dirty = new DirtyPages(store, budget, replay, buffer);
    this.compact = new CompactPages(store, node);
    this.resident = new ResidentPages(budget, dirty, compact, buffer, node);
    this.loader = new PageLoader(store, resident, new ReadAhead(budget), replay);
  }

  NodeStore store() {
    return store;
  }

  public BufferBudget bufferBudget() {
    return buffer;
  }

  ReplayCost replayCost() {
    return replay;
  }

  /** Runs a change of leaves that a replay would leave in the buffer. */
  void outsideReplay(Runnable change) {
    boolean before = dirty.setOutsideReplay(true);
    change.run();
    dirty.setOutsideReplay(before);
  }

  /** The disk's own share of the cache. */
  public long shareBytes() {
    return budget.bytes();
  }

  /** The extents that one step of the sweep merges, so that their leaves fit among the dirty. */
  public int sweepExtents() {
    return Math.clamp(budget.leavesMax() / 4, 4, InteriorPage.LEAVES);
  }

  /** Bytes of cached index pages and buffered updates. */
  public long usedBytes() {
    return resident.usedBytes();
  }

  public long limitBytes() {
    return resident.limitBytes();
  }

  /** The leaves that fit even if they have encoded blocks. Plain ones leave room for other work. */
  public int extentsMax() {
    return Math.toIntExact(limitBytes() / (3 * Leaf.SLOT_BYTES));
  }

  /** Returns borrowed memory that other disks now need. */
  public void shrink() {
    resident.evict(SHRINK_PAGES);
  }

  /** Allows more dirty pages. The caller reserves space for {@link #unsavedBytes} from now on. */
  public void useLargeReserve() {
    dirty.useLargeReserve();
  }

  /** The index bytes that a checkpoint would write after a crash now. */
  public long unsavedBytes() {
    return dirty.dirtyBytes()
        + replay.bytes() * PageCodec.LEAF_BYTES_MAX_OF_SLOT / 16
        + replay.bufferBytes();
  }

  /** The part of {@link #dirtyBytes} that random writes soon dirty again. */
  public long dirtyInteriorBytes() {
    return dirty.dirtyInteriorBytes();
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
    return dirty.dirtyBytes() + buffer.storedBytes();
  }

  /** Drops all waiters without calling them. */
  public void stop() {
    waiting.clear();
    loader.stop();
    resident.abandon();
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
   * Writers wait while too many pages are dirty (backpressure), and so do readers that need a
   * merge.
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
    if ((!waiting.isEmpty() || dirty.tooDirty()) && (need != Need.READ || request.needsMerge())) {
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

  /**
   * Starts to load the extents' leaves with few reads, which holds then wait for. Their interior
   * pages must be pinned.
   */
  public void prefetch(List<VolumeMap> maps, long[] extents) {
    Set<PageKey> missing = new LinkedHashSet<>();
    for (int i = 0; i < extents.length; i++) {
      VolumeMap map = maps.get(i);
      if (map.leaf(extents[i]) == null && NodeWord.isNode(map.leafWord(extents[i]))) {
        missing.add(new PageKey(map, true, extents[i]));
      }
    }
    if (!loader.isStopped()) {
      loader.readTogether(List.copyOf(missing));
    }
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

  /**
   * Loads with blocking I/O, during recovery, and pins the pages, which dirty ones could otherwise
   * push out.
   */
  public Hold holdNow(Wanted wanted) {
    loader.loadNow(wanted.midsWanted, wanted.leavesWanted);
    Hold hold = new Hold();
    for (PageKey key : wanted.leavesWanted) {
      Leaf leaf = key.map().leaf(key.number());
      Node page = leaf != null ? leaf : key.map().mid(key.number());
      if (page != null) {
        hold.add(page);
      }
    }
    resident.evict(2 * budget.leavesMax());
    return hold;
  }

  /**
   * During a replay, marks dirty leaves clean if the log holds equal copies, so that replay memory
   * does not grow with the log. The copies must be durable. Blocking.
   *
   * @param words the location of a copy of each map's extent
   */
  public void adoptNow(List<VolumeMap> maps, long[] extents, long[] words) {
    ByteBuffer current = NodeWrite.littleEndian(new byte[2 * PageCodec.LEAF_BYTES_MAX]);
    store.readNodesNow(
        words,
        (i, stored) -> {
          Leaf leaf = maps.get(i).leaf(extents[i]);
          if (leaf != null && leaf.dirty) {
            int alignment = NodeWord.alignment(NodeWord.pageNumber(words[i]));
            NodeWrite write = NodeWrite.ofMemory(leaf, new NodeBuffer(current, 1, alignment));
            if (current.slice(0, write.lengthBytes()).equals(stored)) {
              dirty.markClean(leaf);
              dirty.written(
                  write,
                  NodeWord.of(
                      NodeWord.pageNumber(words[i]),
                      NodeWord.offsetBytes(words[i]),
                      write.lengthBytes(),
                      write.mappedBlocks()));
            }
          }
        });
  }

  /** Whether the extent's leaf differs from its stored copy. */
  public boolean isDirty(VolumeMap map, long extent) {
    Leaf leaf = map.leaf(extent);
    return leaf != null && leaf.dirty;
  }

  boolean tryEvict(Node node) {
    return resident.tryEvict(node);
  }

  Leaf loadLeaf(VolumeMap map, long extent) {
    return loader.loadLeaf(map, extent);
  }

  InteriorPage loadInterior(VolumeMap map, long extent) {
    return loader.loadInterior(map, extent);
  }

  void loseInterior(VolumeMap map, long number, long version) {
    loader.loseInterior(map, number, version);
  }

  void remove(Node node) {
    resident.remove(node);
  }

  void widen(Leaf leaf) {
    resident.widen(leaf);
  }

  void markDirty(Node node) {
    if (!node.dirty) {
      compact.remove(node.word());
    }
    dirty.markDirty(node);
  }

  /**
   * Whether a replay of the changes since the last checkpoint would take too much memory or time.
   */
  public boolean wantsCheckpoint() {
    return dirty.wantsCheckpoint();
  }

  /** Whether so many pages are dirty that writers wait. */
  public boolean isTooDirty() {
    return dirty.tooDirty();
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
    if (!write.node().dead) {
      compact.remove(write.node().word());
    }
    dirty.written(write, word);
    resident.demoteIfUnused(write.node());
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
