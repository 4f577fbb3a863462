package io.ashlar.store.map;

import static io.ashlar.model.Invariants.check;

import io.ashlar.model.Address;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The nodes of all maps on a disk that are in memory: loads what is asked for, lets go of what was
 * not used for long, and knows what has to be written. The budget is kept as long as nodes can be
 * written as fast as they get dirty; who wants to change something waits for that. Loop thread
 * only.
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

  private static final int EVICTION_TRIES = 64;

  /** Interior pages get one quarter of the budget. */
  private static final int MIDS_SHARE = 4;

  private final NodeStore store;
  private final SlotMemory leafSlots = new SlotMemory(Leaf.SLOT_BYTES);
  private final SlotMemory wideSlots = new SlotMemory(Leaf.WIDE_SLOT_BYTES);
  private final SlotMemory midSlots = new SlotMemory(Mid.SLOT_BYTES);
  private final NodeChain leaves = new NodeChain(NodeChain.BY_USE);
  private final NodeChain mids = new NodeChain(NodeChain.BY_USE);
  private final NodeChain dirtyLeaves = new NodeChain(NodeChain.DIRTY);
  private final NodeChain dirtyMids = new NodeChain(NodeChain.DIRTY);
  private final int leavesMax;
  private final long leafBytesMax;
  private final int midsMax;
  private final Map<LoadKey, Loading> loading = new LinkedHashMap<>();
  private final ArrayDeque<Acquire> waiting = new ArrayDeque<>();
  private Optional<FrozenMaps> checkpoint = Optional.empty();
  private int leavesCleaned;
  private boolean stopped;

  private record LoadKey(VolumeMap map, boolean leaf, long number) {}

  /** The waiters for one page read. */
  private static final class Loading {
    final List<Acquire> waiters = new ArrayList<>();
  }

  /**
   * @param budgetBytes memory for index pages; raised to the minimum that a few operations need
   */
  public MapCache(NodeStore store, long budgetBytes) {
    this.store = store;
    this.midsMax = (int) Math.max(4, budgetBytes / MIDS_SHARE / Mid.SLOT_BYTES);
    this.leavesMax = (int) Math.max(16, (budgetBytes - budgetBytes / MIDS_SHARE) / Leaf.SLOT_BYTES);
    this.leafBytesMax = (long) leavesMax * Leaf.SLOT_BYTES;
  }

  NodeStore store() {
    return store;
  }

  /** Bytes of cached index pages. */
  public long usedBytes() {
    return leafSlots.usedBytes() + wideSlots.usedBytes() + midSlots.usedBytes();
  }

  /** An upper bound on the index bytes that a checkpoint would write now. */
  public long dirtyBytes() {
    return dirtyLeaves.bytes() * NodeCodec.LEAF_BYTES_MAX_OF_SLOT / 16
        + (long) dirtyMids.size() * NodeCodec.MID_BYTES_MAX;
  }

  /** Drops all waiters without calling them. */
  public void stop() {
    stopped = true;
    waiting.clear();
    loading.clear();
  }

  /** Fails all current and future waiters. */
  public void fail() {
    stopped = true;
    Set<Acquire> all = new LinkedHashSet<>(waiting);
    loading.values().forEach(load -> all.addAll(load.waiters));
    waiting.clear();
    loading.clear();
    all.forEach(Acquire::give);
  }

  /**
   * Loads and pins the index pages of a block range. Calls back inside the call on a cache hit.
   * Writers wait while too many pages are dirty (backpressure).
   *
   * @param version the version for {@link VolumeMap#assign}; otherwise unused
   */
  public void hold(
      VolumeMap map, long firstBlock, long endBlock, Need need, long version, HoldCallback done) {
    Acquire acquire = new Acquire(map, firstBlock, endBlock, need, version, done);
    if (need != Need.READ && (!waiting.isEmpty() || tooDirty())) {
      waiting.add(acquire);
      store.cleaningNeeded();
    } else {
      acquire.advance();
    }
  }

  /** Bypasses backpressure, for garbage collection. */
  public void holdAtOnce(
      VolumeMap map, long firstBlock, long endBlock, Need need, HoldCallback done) {
    new Acquire(map, firstBlock, endBlock, need, 0, done).advance();
  }

  /** Loads and pins one interior page if it exists, bypassing backpressure. */
  public void holdMid(VolumeMap map, long number, HoldCallback done) {
    long first = number << Mid.LEAVES_SHIFT << io.ashlar.model.Blocks.EXTENT_SHIFT;
    new Acquire(map, first, first + 1, Need.ABOVE, 0, done).advance();
  }

  private boolean tooDirty() {
    return dirtyLeaves.bytes() > leafBytesMax / 2 || dirtyMids.size() > midsMax;
  }

  private final class Acquire {
    private final VolumeMap map;
    private final long firstBlock;
    private final long endBlock;
    private final Need need;
    private final long version;
    private final HoldCallback done;
    private final Hold hold = new Hold();
    private int missing;
    private boolean given;

    Acquire(
        VolumeMap map, long firstBlock, long endBlock, Need need, long version, HoldCallback done) {
      this.map = map;
      this.firstBlock = firstBlock;
      this.endBlock = endBlock;
      this.need = need;
      this.version = version;
      this.done = done;
    }

    /** Pins cached pages and loads missing ones, repeating until all are present. */
    void advance() {
      if (stopped) {
        give();
        return;
      }
      missing = 1;
      MapWalk.over(firstBlock, endBlock, (from, until) -> look(from, until, false));
      if (--missing == 0) {
        MapWalk.over(firstBlock, endBlock, (from, until) -> look(from, until, true));
        done.done(hold);
      }
    }

    void loaded() {
      if (--missing == 0 && !stopped) {
        advance();
      }
    }

    /** Fails the request, once. */
    void give() {
      if (!given) {
        given = true;
        hold.release();
        done.done(null);
      }
    }

    /**
     * Pins or starts to load the pages of a range within one interior page.
     *
     * @param create whether to create pages that do not exist yet
     */
    private void look(long from, long until, boolean create) {
      long extent = MapWalk.extent(from);
      Mid mid = map.mid(extent);
      if (mid == null) {
        boolean whole = MapWalk.isWholeMid(from, until);
        if (need == Need.ASSIGN && whole && map.assignsWholeMid(extent, version)) {
          return;
        }
        if (NodeWord.isNode(map.midWord(extent))) {
          want(false, extent >>> Mid.LEAVES_SHIFT, map.midWord(extent));
          return;
        }
        if (need == Need.READ || need == Need.ABOVE || !create) {
          return;
        }
        mid = midNow(map, extent);
      }
      mids.touch(mid);
      hold.add(mid);
      if (need == Need.RAISE || need == Need.ABOVE) {
        return;
      }
      long block = from;
      while (block < until) {
        long end = Math.min(until, MapWalk.endOfExtent(block));
        lookAtLeaf(mid, block, end, create);
        block = end;
      }
    }

    private void lookAtLeaf(Mid mid, long from, long until, boolean create) {
      long extent = MapWalk.extent(from);
      Leaf leaf = mid.leaf(VolumeMap.indexInMid(extent));
      if (leaf == null) {
        long word = mid.word(VolumeMap.indexInMid(extent));
        boolean whole = MapWalk.isWholeExtent(from, until);
        if (need == Need.ASSIGN && whole && map.assignsWholeLeaf(word)) {
          return;
        }
        if (NodeWord.isNode(word)) {
          want(true, extent, word);
          return;
        }
        if (need == Need.READ || !create) {
          return;
        }
        leaf = leafNow(map, extent);
      }
      leaves.touch(leaf);
      hold.add(leaf);
    }

    private void want(boolean leaf, long number, long word) {
      missing++;
      LoadKey key = new LoadKey(map, leaf, number);
      Loading known = loading.get(key);
      if (known == null) {
        known = new Loading();
        loading.put(key, known);
        store.readNode(word, bytes -> arrived(key, word, bytes));
      }
      known.waiters.add(this);
    }
  }

  private void arrived(LoadKey key, long word, ByteBuffer bytes) {
    Loading done = loading.remove(key);
    if (stopped || done == null) {
      return;
    }
    if (!isStillThere(key, word)) {
      // The page was rewritten, trimmed or created during the read, so the waiters retry.
      List.copyOf(done.waiters).forEach(Acquire::loaded);
      return;
    }
    Node node = key.leaf ? newLeaf(key.map, key.number) : newMid(key.map, midExtent(key.number));
    take(key, word, node, bytes);
    node.pins++;
    shrink();
    List.copyOf(done.waiters).forEach(Acquire::loaded);
    node.pins--;
  }

  private static long midExtent(long number) {
    return number << Mid.LEAVES_SHIFT;
  }

  private static boolean isStillThere(LoadKey key, long word) {
    if (!key.leaf) {
      long extent = midExtent(key.number);
      return key.map.mid(extent) == null && key.map.midWord(extent) == word;
    }
    Mid mid = key.map.mid(key.number);
    return mid != null
        && mid.leaf(VolumeMap.indexInMid(key.number)) == null
        && mid.word(VolumeMap.indexInMid(key.number)) == word;
  }

  /** Marks the blocks of a corrupt page as lost; they can be overwritten or repaired. */
  private void lost(LoadKey key, long word, Node node) {
    if (node instanceof Leaf leaf) {
      key.map.lost(leaf, word);
    } else {
      key.map.lost((Mid) node, word);
    }
    long name = Address.of(key.map.snapshot(), key.number);
    store.nodeLost(new LostNode(key.map.replica(), key.leaf, name, NodeWord.place(word)));
  }

  private static boolean decode(ByteBuffer bytes, Node node) {
    return node instanceof Leaf leaf
        ? NodeCodec.decode(bytes, leaf)
        : NodeCodec.decode(bytes, (Mid) node);
  }

  private Leaf newLeaf(VolumeMap map, long extent) {
    Leaf leaf =
        new Leaf(map.mid(extent), VolumeMap.indexInMid(extent), leafSlots, leafSlots.take());
    leaf.mid.attach(leaf);
    leaves.add(leaf);
    return leaf;
  }

  private Mid newMid(VolumeMap map, long extent) {
    long number = extent >>> Mid.LEAVES_SHIFT;
    Shard shard = map.shardForWrite(number);
    Mid mid = new Mid(map, shard, VolumeMap.indexInShard(number), midSlots, midSlots.take());
    shard.attach(mid);
    mids.add(mid);
    return mid;
  }

  /** Returns the leaf, creating it or reading it with blocking I/O if needed. */
  Leaf leafNow(VolumeMap map, long extent) {
    Mid mid = map.mid(extent) != null ? map.mid(extent) : midNow(map, extent);
    Leaf leaf = mid.leaf(VolumeMap.indexInMid(extent));
    if (leaf != null) {
      return leaf;
    }
    long word = mid.word(VolumeMap.indexInMid(extent));
    leaf = newLeaf(map, extent);
    if (NodeWord.isNode(word)) {
      readNow(new LoadKey(map, true, extent), word, leaf);
    } else if (word == NodeWord.LOST) {
      map.lost(leaf, word);
    } else {
      leaf.fill(word == NodeWord.TOMBSTONES ? mid.version(leaf.index) : 0);
    }
    keeping(leaf);
    return leaf;
  }

  Mid midNow(VolumeMap map, long extent) {
    Mid mid = map.mid(extent);
    if (mid != null) {
      return mid;
    }
    long word = map.midWord(extent);
    mid = newMid(map, extent);
    if (NodeWord.isNode(word)) {
      readNow(new LoadKey(map, false, extent >>> Mid.LEAVES_SHIFT), word, mid);
    } else {
      boolean tombstones = word == NodeWord.TOMBSTONES;
      mid.fill(tombstones ? map.midVersion(extent) : 0, word);
    }
    keeping(mid);
    return mid;
  }

  private void readNow(LoadKey key, long word, Node node) {
    store.readNodesNow(new long[] {word}, (index, bytes) -> take(key, word, node, bytes));
  }

  private void take(LoadKey key, long word, Node node, ByteBuffer bytes) {
    if (bytes != null && node instanceof Leaf leaf && NodeCodec.tellsOfSeals(bytes)) {
      widen(leaf);
    }
    if (bytes == null || !decode(bytes, node)) {
      lost(key, word, node);
    }
  }

  /** A set of extents to prefetch, limited to what fits in the cache. */
  public final class Wanted {
    private final Set<LoadKey> leavesWanted = new LinkedHashSet<>();
    private final Set<LoadKey> midsWanted = new LinkedHashSet<>();

    private Wanted() {}

    public void add(VolumeMap map, long extent) {
      leavesWanted.add(new LoadKey(map, true, extent));
      midsWanted.add(new LoadKey(map, false, extent >>> Mid.LEAVES_SHIFT));
    }

    public boolean isFull() {
      return leavesWanted.size() >= leavesMax / 4 || midsWanted.size() >= midsMax / 4;
    }
  }

  public Wanted wanted() {
    return new Wanted();
  }

  /** Prefetches with blocking I/O, during recovery. */
  public void loadNow(Wanted wanted) {
    Map<LoadKey, Long> above = new LinkedHashMap<>();
    for (LoadKey key : wanted.midsWanted) {
      long extent = midExtent(key.number);
      long word = key.map.midWord(extent);
      if (key.map.mid(extent) == null && NodeWord.isNode(word)) {
        above.put(key, word);
      }
    }
    readNow(above);
    Map<LoadKey, Long> here = new LinkedHashMap<>();
    for (LoadKey key : wanted.leavesWanted) {
      long word = key.map.leafWord(key.number);
      if (key.map.mid(key.number) != null
          && key.map.leaf(key.number) == null
          && NodeWord.isNode(word)) {
        here.put(key, word);
      }
    }
    readNow(here);
  }

  private void readNow(Map<LoadKey, Long> wanted) {
    LoadKey[] keys = wanted.keySet().toArray(LoadKey[]::new);
    long[] words = wanted.values().stream().mapToLong(Long::longValue).toArray();
    store.readNodesNow(
        words,
        (index, bytes) -> {
          LoadKey key = keys[index];
          Node node =
              key.leaf ? newLeaf(key.map, key.number) : newMid(key.map, midExtent(key.number));
          take(key, words[index], node, bytes);
        });
    shrink();
  }

  private void keeping(Node node) {
    node.pins++;
    shrink();
    node.pins--;
  }

  private void shrink() {
    shrink(leaves, leafBytesMax);
    shrink(mids, (long) midsMax * Mid.SLOT_BYTES);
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
      clean(node);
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
    if (leaf.dirty) {
      dirtyLeaves.remove(leaf);
    }
    leaf.widen(wideSlots, wideSlots.take());
    leafSlots.give(former);
    leaves.add(leaf);
    if (leaf.dirty) {
      dirtyLeaves.add(leaf);
    }
  }

  /** Marks a page dirty. Must be called before each change. */
  void modify(Node node) {
    if (node.inCheckpoint && node.frozen == null) {
      FrozenMaps.keep(node);
    }
    if (!node.dirty) {
      node.dirty = true;
      (node.isLeaf() ? dirtyLeaves : dirtyMids).add(node);
      if (manyDirtyLeaves() || dirtyMids.size() > midsMax / 2) {
        store.cleaningNeeded();
      }
    }
  }

  /**
   * Whether so many leaves have changed since the last checkpoint that replay would far exceed the
   * memory budget.
   */
  public boolean wantsCheckpoint() {
    return leavesCleaned > leavesMax;
  }

  private void clean(Node node) {
    node.dirty = false;
    (node.isLeaf() ? dirtyLeaves : dirtyMids).remove(node);
  }

  /** Whether dirty pages should be flushed with {@link #takeToClean}. */
  public boolean needsCleaning() {
    return checkpoint.isEmpty() && (manyDirtyLeaves() || dirtyMids.size() > midsMax / 2);
  }

  private boolean manyDirtyLeaves() {
    return dirtyLeaves.bytes() > leafBytesMax / 4;
  }

  /** Encodes the oldest dirty pages into the buffer, so that they can be evicted once written. */
  public List<NodeWrite> takeToClean(NodeBuffer into) {
    List<NodeWrite> writes = new ArrayList<>();
    if (checkpoint.isPresent()) {
      return writes; // the checkpoint writes them all
    }
    Node node = manyDirtyLeaves() ? dirtyLeaves.oldest() : null;
    while (node != null && into.hasRoom(NodeCodec.LEAF_BYTES_MAX)) {
      Node next = dirtyLeaves.after(node);
      take(node, into, writes);
      node = next;
    }
    node = dirtyMids.size() > midsMax / 2 ? dirtyMids.oldest() : null;
    while (node != null && into.hasRoom(NodeCodec.MID_BYTES_MAX)) {
      Node next = dirtyMids.after(node);
      take(node, into, writes);
      node = next;
    }
    return writes;
  }

  private void take(Node node, NodeBuffer into, List<NodeWrite> writes) {
    if (!node.writing) {
      NodeWrite write = NodeWrite.ofMemory(node, into);
      clean(node);
      node.writing = true;
      leavesCleaned += node.isLeaf() ? 1 : 0;
      writes.add(write);
    }
  }

  /** Completes a page write and updates the parent's reference. */
  public void written(NodeWrite write, long word) {
    Node node = write.node();
    node.writing = false;
    if (write.ofCheckpoint()) {
      checkpoint.ifPresent(frozen -> frozen.written(write, word));
    }
    if (!node.dead) {
      long former = node.word();
      setWord(node, word, write.ofCheckpoint());
      if (NodeWord.isNode(former)) {
        store.nodeLive(former, -1);
      }
      if (NodeWord.isNode(word)) {
        store.nodeLive(word, 1);
      }
    }
    shrink();
    letIn();
  }

  private void setWord(Node node, long word, boolean ofCheckpoint) {
    if (node instanceof Leaf leaf && !ofCheckpoint) {
      // A checkpoint patches its own image of the parent instead of dirtying it.
      modify(leaf.mid);
    }
    node.setWord(word);
  }

  private void letIn() {
    while (!waiting.isEmpty() && !tooDirty()) {
      waiting.poll().advance();
    }
  }

  /**
   * Captures all dirty pages for a checkpoint. No page write may be in flight.
   *
   * @param live receives the changes in live space that the checkpoint's pages cause
   */
  public FrozenMaps freeze(Iterable<VolumeMap> maps, FrozenMaps.LiveTable live) {
    check(checkpoint.isEmpty(), "A checkpoint is already running");
    for (Node leaf = dirtyLeaves.oldest(); leaf != null; leaf = dirtyLeaves.after(leaf)) {
      modify(((Leaf) leaf).mid);
    }
    leavesCleaned = 0;
    FrozenMaps frozen = new FrozenMaps(maps, live);
    takeAll(dirtyLeaves, frozen);
    takeAll(dirtyMids, frozen);
    checkpoint = Optional.of(frozen);
    return frozen;
  }

  private void takeAll(NodeChain chain, FrozenMaps frozen) {
    while (chain.size() > 0) {
      Node node = chain.oldest();
      check(!node.writing, "Checkpoint started during an index page write");
      clean(node);
      node.inCheckpoint = true;
      frozen.add(node);
    }
  }

  /** Ends the checkpoint and admits waiting writers. */
  public void thawed() {
    checkpoint = Optional.empty();
    shrink();
    letIn();
  }
}
