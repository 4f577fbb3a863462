package io.ashlar.store.map;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;
import static io.ashlar.model.Blocks.EXTENT_SHIFT;
import static io.ashlar.model.Invariants.check;

import io.ashlar.block.BlockSeal;
import io.ashlar.model.Address;
import io.ashlar.model.Version;
import io.ashlar.store.MappedBlock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;

/**
 * The block map of a volume or snapshot: a three-level radix tree of {@link Shard}, {@link
 * InteriorPage} and {@link Leaf}. Replaced blocks move to the map that the {@link Keeper} selects.
 * Invariant: its public methods reflect exactly the applied log entries, including those in the
 * {@link UpdateBuffer} (I43); only the counts of blocks and bytes are estimates until the merge.
 * Callers pin the pages they use ({@link MapCache#hold}). Loop thread only.
 */
public final class VolumeMap {
  /** Extents per interior page. */
  public static final int EXTENTS_IN_NODE = InteriorPage.LEAVES;

  /** A map without roots, and what else a disk keeps for each snapshot. */
  private static final int OVERHEAD_BYTES = 512;

  private final MapCache cache;
  private final int replica;
  private final int snapshot;
  private final Keeper keeper;
  private final UpdateBuffer buffer;
  private final BufferView buffered;
  private final TreeMap<Integer, Shard> shards = new TreeMap<>();
  private final UnitCount count = new UnitCount(this);
  private long mappedBlocks;
  private long highestVersion;
  private long letGo;
  private long storedUnits;
  private boolean sealed;

  /** The interior page in which {@link ReadAhead} last saw a walk. */
  long walkedMid = Long.MIN_VALUE;

  /** Negative if the roots may have changed. */
  private long heapBytes = -1;

  /**
   * The map of a volume.
   *
   * @param replica its number on this disk
   * @param keeper selects the snapshot for replaced blocks
   */
  public VolumeMap(MapCache cache, int replica, Keeper keeper) {
    this.cache = cache;
    this.replica = replica;
    this.snapshot = 0;
    this.keeper = keeper;
    this.buffer = new UpdateBuffer(this, keeper, cache);
    this.buffered = new BufferView(buffer, VersionWindow.ALL);
  }

  /** The map of one of the volume's snapshots. */
  public VolumeMap(VolumeMap volume, int snapshot, Keeper keeper, VersionWindow window) {
    this.cache = volume.cache;
    this.replica = volume.replica;
    this.snapshot = snapshot;
    this.keeper = keeper;
    this.buffer = volume.buffer;
    this.buffered = new BufferView(buffer, window);
  }

  /** The buffer that the volume shares with its snapshots. */
  public UpdateBuffer buffer() {
    return buffer;
  }

  int replica() {
    return replica;
  }

  public int snapshot() {
    return snapshot;
  }

  /** Unique among the maps of a disk. */
  long id() {
    return Address.of(snapshot, replica);
  }

  /** Blocks that hold data. The volume's count errs upwards until the buffer is merged. */
  public long mappedBlocks() {
    return snapshot == 0 && buffer.hasWrites()
        ? Math.max(1, mappedBlocks + buffer.additions())
        : mappedBlocks;
  }

  long mergedBlocks() {
    return mappedBlocks;
  }

  /** Disk usage in units of 16 bytes, including dead subtrees that await reclamation. */
  public long storedUnits() {
    return snapshot == 0 ? storedUnits + buffer.addedUnits() : storedUnits;
  }

  long mergedUnits() {
    return storedUnits;
  }

  /** The average disk usage of a block. */
  public long bytesPerBlock() {
    long units = storedUnits() / Math.max(1, mappedBlocks());
    return Math.min(units, Leaf.unitsOf(0)) * NodeWord.UNIT_BYTES;
  }

  /**
   * Blocks that hold data in whole extents, counted without I/O. An uncached interior page that the
   * range covers in part is taken to be evenly filled.
   */
  public long mappedBlocksIn(long firstBlock, long endBlock) {
    long end = endBlock >>> EXTENT_SHIFT;
    long blocks = snapshot == 0 ? buffer.additionsIn(firstBlock >>> EXTENT_SHIFT, end) : 0;
    long extent = nextStoredAbove(0, firstBlock >>> EXTENT_SHIFT);
    while (extent >= 0 && extent < end) {
      long until = Math.min(end, firstExtentOf(midOf(extent) + 1));
      InteriorPage mid = mid(extent);
      blocks +=
          mid == null
              ? Math.ceilDiv(
                  NodeWord.mappedBlocks(midWord(extent)) * (until - extent), EXTENTS_IN_NODE)
              : mid.currentMappedBlocks(indexInMid(extent), indexInMid(until - 1) + 1);
      extent = nextStoredAbove(0, until);
    }
    return blocks;
  }

  /**
   * Whether the extent has data or lost blocks, or may receive some from the buffer. A stored
   * interior page must be cached.
   */
  public boolean holdsData(long extent) {
    if (buffered.extentVersion(extent) != Version.NONE) {
      return true;
    }
    Leaf leaf = leaf(extent);
    long word = leafWord(extent);
    return leaf != null
        ? leaf.mappedBlocks() > 0
        : word == NodeWord.LOST || NodeWord.mappedBlocks(word) > 0;
  }

  /** Whether any block was ever compressed or encrypted. */
  boolean sealed() {
    return sealed;
  }

  /** Accounts for reclaimed data of a dead subtree. */
  public void reclaimed(int units) {
    storedUnits -= units;
  }

  /** The highest version ever applied. */
  public long highestVersion() {
    return highestVersion;
  }

  /** The tombstone horizon: tombstones up to this version count as unmapped. */
  public long letGo() {
    return letGo;
  }

  public void letGo(long upToVersion) {
    letGo = Math.max(letGo, upToVersion);
  }

  /** Restores the state from a checkpoint. */
  public void restore(FrozenMaps.FrozenMap kept) {
    mappedBlocks = kept.mappedBlocks();
    highestVersion = kept.highestVersion();
    letGo = kept.letGo();
    storedUnits = kept.storedUnits();
    sealed = kept.sealed();
    shards.putAll(kept.shards());
    count.restart();
  }

  public UnitCount count() {
    return count;
  }

  /** The heap that the roots take. */
  public long heapBytes() {
    if (heapBytes < 0) {
      heapBytes = OVERHEAD_BYTES + shards.values().stream().mapToLong(Shard::heapBytes).sum();
    }
    return heapBytes;
  }

  public Collection<Shard> shards() {
    return shards.values();
  }

  // ---- navigation

  static int indexInMid(long extent) {
    return (int) extent & (InteriorPage.LEAVES - 1);
  }

  Shard shard(long midNumber) {
    return shards.get((int) (midNumber >>> Shard.MIDS_SHIFT));
  }

  Shard shardForWrite(long midNumber) {
    heapBytes = -1;
    return shards.computeIfAbsent((int) (midNumber >>> Shard.MIDS_SHIFT), Shard::new);
  }

  static int indexInShard(long midNumber) {
    return (int) midNumber & (Shard.MIDS - 1);
  }

  /** The extent's interior page if cached, otherwise null. */
  InteriorPage mid(long extent) {
    long number = extent >>> InteriorPage.LEAVES_SHIFT;
    Shard shard = shard(number);
    return shard == null ? null : shard.mid(indexInShard(number));
  }

  Leaf leaf(long extent) {
    InteriorPage mid = mid(extent);
    return mid == null ? null : mid.leaf(indexInMid(extent));
  }

  /** The reference to the extent's interior page. */
  public long midWord(long extent) {
    long number = extent >>> InteriorPage.LEAVES_SHIFT;
    Shard shard = shard(number);
    return shard == null ? NodeWord.NONE : shard.word(indexInShard(number));
  }

  /** The first extent of an interior page. */
  public static long firstExtentOf(long mid) {
    return mid << InteriorPage.LEAVES_SHIFT;
  }

  /** The number of the extent's interior page. */
  public static long midOf(long extent) {
    return extent >>> InteriorPage.LEAVES_SHIFT;
  }

  /**
   * The extents from this one to the end of an interior page that was trimmed whole; otherwise 0.
   */
  public long wholeTombstones(long extent) {
    boolean whole =
        mid(extent) == null
            && midWord(extent) == NodeWord.TOMBSTONES
            && buffered.midVersion(extent) == Version.NONE;
    return whole ? ((midOf(extent) + 1) << InteriorPage.LEAVES_SHIFT) - extent : 0;
  }

  /** At least the version of every extent under this one's interior page. */
  public long midVersion(long extent) {
    return Math.max(storedMidVersion(extent), buffered.midVersion(extent));
  }

  long storedMidVersion(long extent) {
    long number = extent >>> InteriorPage.LEAVES_SHIFT;
    Shard shard = shard(number);
    return shard == null ? 0 : shard.version(indexInShard(number));
  }

  /** The reference to the extent's leaf. A stored interior page must be cached. */
  public long leafWord(long extent) {
    InteriorPage mid = mid(extent);
    return mid == null ? midWord(extent) : mid.word(indexInMid(extent));
  }

  /** At least the version of every block ever applied in the extent. */
  public long extentVersion(long extent) {
    return Math.max(storedExtentVersion(extent), buffered.extentVersion(extent));
  }

  private long storedExtentVersion(long extent) {
    InteriorPage mid = mid(extent);
    return mid == null ? storedMidVersion(extent) : mid.version(indexInMid(extent));
  }

  /** Blocks {@code first} to {@code end} - 1. */
  public record Range(long first, long end) {}

  /** The subranges, one per interior page, that may hold blocks above this version. */
  public List<Range> maybeAbove(long firstBlock, long endBlock, long version) {
    List<Range> found = new ArrayList<>();
    MapWalk.over(
        firstBlock,
        endBlock,
        (first, end) -> {
          if (midVersion(first >>> EXTENT_SHIFT) > version) {
            found.add(new Range(first, end));
          }
        });
    return found;
  }

  /**
   * The next extent that may be above this version, or -1. Exact if its interior page is cached or
   * uniform.
   */
  public long nextExtentAbove(long version, long fromExtent) {
    long stored = nextStoredAbove(version, fromExtent);
    long earlier =
        buffered.nextExtentAbove(version, fromExtent, stored < 0 ? Long.MAX_VALUE : stored);
    return earlier < 0 ? stored : earlier;
  }

  long nextStoredAbove(long version, long fromExtent) {
    long extent = fromExtent;
    while (true) {
      long mid = extent >>> InteriorPage.LEAVES_SHIFT;
      Integer shardNumber = shards.ceilingKey((int) (mid >>> Shard.MIDS_SHIFT));
      if (shardNumber == null) {
        return -1;
      }
      Shard shard = shards.get(shardNumber);
      if (shard.firstMid() > mid) {
        mid = shard.firstMid();
        extent = mid << InteriorPage.LEAVES_SHIFT;
      }
      if (shard.version(indexInShard(mid)) > version && extentOrLater(extent, version) >= 0) {
        return extentOrLater(extent, version);
      }
      extent = (mid + 1) << InteriorPage.LEAVES_SHIFT;
    }
  }

  /** Searches one interior page. */
  private long extentOrLater(long extent, long version) {
    InteriorPage mid = mid(extent);
    if (mid == null) {
      return extent;
    }
    for (int i = indexInMid(extent); i < InteriorPage.LEAVES; i++) {
      if (mid.version(i) > version) {
        return mid.firstExtent() + i;
      }
    }
    return -1;
  }

  // ---- reading

  /**
   * The buffered write that replaces the leaf's entry, or null. What a write passes to a snapshot
   * depends on the volume's leaf, so a snapshot's map merges it instead.
   */
  private MapUpdate bufferedWrite(long block) {
    if (snapshot == 0) {
      return buffer.lastWrite(block);
    }
    mergeNow(block >>> EXTENT_SHIFT);
    return null;
  }

  /** The block's location, {@link Place#NONE} or {@link Place#LOST}. */
  public long place(long block) {
    MapUpdate write = bufferedWrite(block);
    long place = write == null ? storedPlace(block) : write.place();
    MapUpdate move = Place.isData(place) ? bufferedMove(block) : null;
    return move == null ? place : move.place();
  }

  /** The buffered move of a block that holds data, or null. */
  private MapUpdate bufferedMove(long block) {
    MapUpdate move = buffer.isEmpty() ? null : buffer.moveOf(block, version(block));
    boolean matches =
        move != null
            && move.crc() == crc(block)
            && move.storedBytes() == BlockSeal.lengthOf(seal(block));
    return matches ? move : null;
  }

  long storedPlace(long block) {
    long extent = block >>> EXTENT_SHIFT;
    Leaf leaf = leaf(extent);
    if (leaf != null) {
      return leaf.place(inLeaf(block));
    }
    return leafWord(extent) == NodeWord.LOST ? Place.LOST : Place.NONE;
  }

  /** The block's encoding; null if it is raw or has no data. */
  public BlockSeal seal(long block) {
    MapUpdate write = bufferedWrite(block);
    if (write != null) {
      return write.seal();
    }
    Leaf leaf = leaf(block >>> EXTENT_SHIFT);
    return leaf == null ? null : leaf.seal(inLeaf(block));
  }

  /** Whether the block's index page was corrupt. */
  public boolean isLost(long block) {
    return place(block) == Place.LOST;
  }

  /** Whether the extent's leaf is cached and lists a lost block. */
  public boolean hasLostBlocks(long extent) {
    Leaf leaf = leaf(extent);
    for (int i = 0; leaf != null && i < EXTENT_BLOCKS; i++) {
      if (leaf.page(i) == Place.LOST) {
        return true;
      }
    }
    return false;
  }

  public int crc(long block) {
    MapUpdate write = bufferedWrite(block);
    if (write != null) {
      return write.crc();
    }
    Leaf leaf = leaf(block >>> EXTENT_SHIFT);
    return leaf == null ? 0 : leaf.crc(inLeaf(block));
  }

  /** Version of the block's data or tombstone; 0 if it is unmapped. */
  public long version(long block) {
    MapUpdate write = bufferedWrite(block);
    return write == null ? storedVersion(block) : write.version();
  }

  private long storedVersion(long block) {
    long extent = block >>> EXTENT_SHIFT;
    Leaf leaf = leaf(extent);
    if (leaf != null) {
      long version = leaf.version(inLeaf(block));
      return leaf.page(inLeaf(block)) == 0 && version <= letGo ? 0 : version;
    }
    long word = leafWord(extent);
    check(!NodeWord.isNode(word), "block %s was looked up before its map was loaded", block);
    long version = word == NodeWord.TOMBSTONES ? storedExtentVersion(extent) : 0;
    return version <= letGo ? 0 : version;
  }

  static int inLeaf(long block) {
    return (int) block & (EXTENT_BLOCKS - 1);
  }

  /** Whether these blocks can be looked up without I/O. */
  public boolean isHere(long firstBlock, long endBlock) {
    for (long extent = firstBlock >>> EXTENT_SHIFT;
        extent <= (endBlock - 1) >>> EXTENT_SHIFT;
        extent++) {
      if (!isLoaded(extent) || (snapshot != 0 && buffered.extentVersion(extent) != Version.NONE)) {
        return false;
      }
    }
    return true;
  }

  /** Whether the extent's leaf is expanded, or known not to be stored. */
  boolean isLoaded(long extent) {
    return leaf(extent) != null || !NodeWord.isNode(leafWord(extent));
  }

  /** Loads the blocks' index pages with blocking I/O. */
  public void loadNow(long firstBlock, long endBlock) {
    for (long extent = firstBlock >>> EXTENT_SHIFT;
        extent <= (endBlock - 1) >>> EXTENT_SHIFT;
        extent++) {
      if (snapshot != 0) {
        mergeNow(extent);
      }
      loadPages(extent);
    }
  }

  void loadPages(long extent) {
    if (mid(extent) == null && NodeWord.isNode(midWord(extent))) {
      cache.loadInterior(this, extent);
    }
    if (!isLoaded(extent)) {
      cache.loadLeaf(this, extent);
    }
  }

  // ---- merging

  /**
   * The extents of a range whose buffered writes must be merged before this map changes there.
   *
   * @param trimVersion of the trim that follows, or 0
   */
  long[] unmerged(long firstBlock, long endBlock, long trimVersion) {
    long first = firstBlock >>> EXTENT_SHIFT;
    long end = Math.ceilDiv(endBlock, EXTENT_BLOCKS);
    return buffer.runsIn(first, end).stream()
        .flatMapToLong(run ->
            buffered
                .extents(run, first, end)
                .filter(extent -> !isVoided(run, extent, firstBlock, endBlock, trimVersion)))
        .toArray();
  }

  private boolean isVoided(UpdateRun run, long extent, long first, long end, long trimVersion) {
    return snapshot == 0
        && extent << EXTENT_SHIFT >= first
        && (extent + 1) << EXTENT_SHIFT <= end
        && buffer.isVoidedBy(run, trimVersion);
  }

  /**
   * Merges extents whose pages are pinned.
   *
   * @param rewrite whether their leaves are written even if they do not change
   */
  void mergeAhead(long[] extents, boolean rewrite) {
    cache.outsideReplay(() -> {
      for (long extent : extents) {
        if (rewrite && leaf(extent) != null) {
          cache.markDirty(leaf(extent));
        }
        buffer.merge(extent);
      }
    });
  }

  /** Merges the writes that change this extent. It blocks only if the caller has no pins. */
  private void mergeNow(long extent) {
    if (buffered.extentVersion(extent) != Version.NONE) {
      buffer.merge(extent);
    }
  }

  /** Leaves no buffered write that changes a range. */
  private void mergeOrVoid(long first, long end, long trimVersion) {
    if (buffer.isEmpty()) {
      return;
    }
    for (long extent : unmerged(first, end, trimVersion)) {
      buffer.merge(extent);
    }
    if (snapshot == 0) {
      buffer.discardWrites(Math.ceilDiv(first, EXTENT_BLOCKS), end >>> EXTENT_SHIFT);
    }
  }

  /** Whether the cached leaf holds the data that this update moves. */
  boolean stores(MapUpdate move) {
    Leaf leaf = leaf(move.extent());
    int i = inLeaf(move.block());
    return leaf != null
        && Place.isData(leaf.place(i))
        && leaf.version(i) == move.version()
        && leaf.crc(i) == move.crc()
        && BlockSeal.lengthOf(leaf.seal(i)) == move.storedBytes();
  }

  /** Applies a move of a block that it {@link #stores}. */
  void relocate(MapUpdate move) {
    relocate(move.block(), move.place());
  }

  // ---- updates

  /** Maps a block to a location at once; {@code seal} is null for a raw block. */
  public void put(long block, long version, long place, int crc, BlockSeal seal) {
    mergeNow(block >>> EXTENT_SHIFT);
    put(keeper, block, version, place, crc, seal);
  }

  void put(Keeper to, long block, long version, long place, int crc, BlockSeal seal) {
    Leaf leaf = leafForWrite(block >>> EXTENT_SHIFT);
    cache.markDirty(leaf);
    set(to, leaf, inLeaf(block), version, place, crc, seal);
    raise(leaf.mid, leaf.index, version);
  }

  /**
   * Maps the blocks of consecutive DATA entries. Those with the volume's newest versions wait in
   * the buffer, unless their leaves are cached.
   */
  public void putAll(MappedBlock[] entries, int from, long[] places) {
    int first = 0;
    while (first < places.length) {
      long extent = entries[from + first].block() >>> EXTENT_SHIFT;
      boolean newest = snapshot == 0 && cache.bufferBudget().isOn();
      long highest = highestVersion;
      int end = first;
      for (; end < places.length && entries[from + end].block() >>> EXTENT_SHIFT == extent; end++) {
        newest &= entries[from + end].version() > highest;
        highest = entries[from + end].version();
      }
      if (newest) {
        putNewest(entries, from, places, first, end);
      } else {
        mergeNow(extent);
        putInLeaf(entries, from, places, first, end);
      }
      first = end;
    }
  }

  private void putNewest(MappedBlock[] entries, int from, long[] places, int first, int end) {
    for (int i = first; i < end; i++) {
      cache.replayCost().buffered(entries[from + i].seal());
    }
    MappedBlock entry = entries[from + first];
    // A snapshot that arrived ahead of its writes can lie between two of these versions.
    boolean oneReceiver =
        buffer.receiverOf(entry.version()) == buffer.receiverOf(entries[from + end - 1].version());
    if (oneReceiver && buffer.mergesAtOnce(entry.block() >>> EXTENT_SHIFT, entry.version())) {
      cache.outsideReplay(() -> putInLeaf(entries, from, places, first, end));
      return;
    }
    for (int i = first; i < end; i++) {
      buffer.addWrite(entries[from + i], places[i]);
      highestVersion = entries[from + i].version();
    }
  }

  private void putInLeaf(MappedBlock[] entries, int from, long[] places, int first, int end) {
    Leaf leaf = leafForWrite(entries[from + first].block() >>> EXTENT_SHIFT);
    cache.markDirty(leaf);
    long highest = Version.NONE;
    for (int i = first; i < end; i++) {
      MappedBlock entry = entries[from + i];
      set(
          keeper,
          leaf,
          inLeaf(entry.block()),
          entry.version(),
          places[i],
          entry.crc(),
          entry.seal());
      highest = Math.max(highest, entry.version());
    }
    raise(leaf.mid, leaf.index, highest);
  }

  private void set(Keeper to, Leaf leaf, int i, long version, long place, int crc, BlockSeal seal) {
    if (seal != null) {
      sealed = true;
      if (!leaf.wide()) {
        cache.widen(leaf);
      }
    }
    boolean retained = retainInSnapshot(to, leaf, i, version);
    if (leaf.page(i) == 0) {
      mappedBlocks++;
    }
    releaseBlock(leaf, i, retained);
    leaf.set(i, version, place, crc, seal);
    addLive(leaf, i, 1);
  }

  /** Passes a block that is being replaced to the snapshot that needs it, if any does. */
  private static boolean retainInSnapshot(Keeper keeper, Leaf leaf, int i, long by) {
    long block = (leaf.number() << EXTENT_SHIFT) + i;
    if (leaf.page(i) == 0 && leaf.version(i) != Version.NONE) {
      keeper.retainTombstones(block, block + 1, leaf.version(i), by);
    }
    VolumeMap other = leaf.page(i) == 0 ? null : keeper.keeperOf(leaf.version(i), by);
    if (other != null) {
      if (leaf.place(i) == Place.LOST) {
        other.putLost(block, leaf.mid.version(leaf.index));
      } else {
        other.put(block, leaf.version(i), leaf.place(i), leaf.crc(i), leaf.seal(i));
      }
    }
    return other != null;
  }

  /**
   * Marks a block as lost unless it has data.
   *
   * @param extentVersion from the source map. Merges and shard moves skip extents without a
   *     version, after which older snapshots would read zeros
   */
  public void putLost(long block, long extentVersion) {
    mergeNow(block >>> EXTENT_SHIFT);
    Leaf leaf = leafForWrite(block >>> EXTENT_SHIFT);
    cache.markDirty(leaf);
    int i = inLeaf(block);
    if (leaf.page(i) == 0) { // otherwise the snapshot's block is known
      mappedBlocks++;
      leaf.set(i, 0, (int) Place.LOST, 0);
      raise(leaf.mid, leaf.index, Math.max(Version.NONE + 1, extentVersion));
    }
  }

  void releaseBlock(Leaf leaf, int i, boolean retained) {
    if (Place.isData(leaf.place(i))) {
      addLive(leaf, i, -1);
      if (!retained) {
        cache.store().blockDied(leaf.place(i), leaf.liveUnits(i));
      }
    }
  }

  private void addLive(Leaf leaf, int i, int sign) {
    int units = sign * leaf.liveUnits(i);
    storedUnits += units;
    count.changed(leaf.number(), leaf.version(i), units);
    cache.store().blockLive(leaf.pageNumber(i), units);
  }

  /** Relocates a block if it is still at {@code from}. */
  public boolean move(long block, long from, long to) {
    if (place(block) != from) {
      return false;
    }
    mergeNow(block >>> EXTENT_SHIFT);
    mergeMoveOf(block);
    relocate(block, to);
    return true;
  }

  /** Merges the block's buffered move, if it is this map's. The leaf must be cached. */
  public void mergeMoveOf(long block) {
    MapUpdate move = buffer.isEmpty() ? null : buffer.moveOf(block, version(block));
    if (move != null) {
      buffer.mergeMove(move, this);
    }
  }

  private void relocate(long block, long to) {
    Leaf leaf = leafForWrite(block >>> EXTENT_SHIFT);
    int i = inLeaf(block);
    cache.markDirty(leaf);
    releaseBlock(leaf, i, false);
    leaf.move(i, to);
    addLive(leaf, i, 1);
  }

  /** Relocates a block by version during replay, where the old location is unknown. */
  public boolean moveVersion(MappedBlock entry, long to) {
    long block = entry.block();
    long from = place(block);
    return Place.isData(from)
        && version(block) == entry.version()
        && crc(block) == entry.crc()
        && BlockSeal.lengthOf(seal(block)) == BlockSeal.lengthOf(entry.seal())
        && move(block, from, to);
  }

  /** Marks all blocks of a leaf as lost and corrects the block count. */
  void markLost(Leaf leaf, long word) {
    leaf.markLost();
    count.restart();
    mappedBlocks += EXTENT_BLOCKS - NodeWord.mappedBlocks(word);
    cache.markDirty(leaf);
  }

  /** Marks all leaves of an interior page as lost; only the version in the root survives. */
  void markLost(InteriorPage mid, long word) {
    long version = mid.shard.version(mid.index);
    mid.fill(
        version, version == 0 ? NodeWord.NONE : NodeWord.LOST); // without a version it was empty
    count.restart();
    mappedBlocks -= NodeWord.mappedBlocks(word);
    cache.markDirty(mid);
  }

  private Leaf leafForWrite(long extent) {
    Leaf leaf = leaf(extent);
    return leaf != null ? leaf : cache.loadLeaf(this, extent);
  }

  private void raise(InteriorPage mid, int index, long version) {
    if (version > mid.version(index) && mid.word(index) == NodeWord.TOMBSTONES) {
      // Implicit tombstones share the extent's version, so they need a leaf before it rises.
      cache.markDirty(cache.loadLeaf(this, mid.firstExtent() + index));
    }
    raiseVersions(mid, index, version);
  }

  void raiseVersions(InteriorPage mid, int index, long version) {
    if (version > mid.version(index)) {
      cache.markDirty(mid);
      mid.setVersion(index, version);
    }
    if (version > mid.shard.version(mid.index)) {
      mid.shard.setVersion(mid.index, version);
      heapBytes = -1;
    }
    highestVersion = Math.max(highestVersion, version);
  }

  /** Raises extents to at least this version. */
  public void raise(long firstExtent, long endExtent, long version) {
    for (long extent = firstExtent; extent < endExtent; extent++) {
      InteriorPage mid = mid(extent);
      raise(mid != null ? mid : cache.loadInterior(this, extent), indexInMid(extent), version);
    }
  }

  /**
   * Makes the range tombstones of this version, or unmapped for 0. Fully covered subtrees are
   * detached unread and reclaimed later, unless a snapshot may need their blocks.
   */
  public void assign(long first, long end, long version) {
    mergeOrVoid(first, end, version);
    new RangeAssignment(this, cache, keeper, version).assign(first, end);
    highestVersion = Math.max(highestVersion, version);
  }

  /** {@link RangeAssignment#addTombstones}. */
  public void addTombstones(long first, long end, long version) {
    mergeOrVoid(first, end, Version.NONE);
    new RangeAssignment(this, cache, keeper, version).addTombstones(first, end);
  }

  /**
   * Unmaps a range without passing its blocks to snapshots. Its whole extents lose their versions,
   * or every start would take a shard that has moved away for a leftover, and drop it again.
   */
  public void forget(long first, long end) {
    mergeOrVoid(first, end, Version.NONE);
    new RangeAssignment(this, cache, Keeper.NONE, 0).assign(first, end);
    long extent = Math.ceilDiv(first, EXTENT_BLOCKS);
    while (extent < end >>> EXTENT_SHIFT) {
      long until = Math.min(end >>> EXTENT_SHIFT, firstExtentOf(midOf(extent) + 1));
      InteriorPage mid = mid(extent);
      if (mid != null) { // otherwise it was never written
        cache.markDirty(mid);
        for (int i = indexInMid(extent); i <= indexInMid(until - 1); i++) {
          mid.setVersion(i, 0);
        }
        mid.shard.setVersion(mid.index, mid.highestVersion());
      }
      extent = until;
    }
  }

  /** Whether {@link #assign} can skip loading this interior page. */
  boolean assignsWholeMid(long firstExtent, long version) {
    return new RangeAssignment(this, cache, keeper, version).skipsMid(firstExtent);
  }

  /** Whether {@link #assign} can skip loading this leaf. */
  boolean assignsWholeLeaf(long word) {
    return !RangeAssignment.mustDescend(keeper, word);
  }

  /**
   * The end of the next {@link #assign} step: one interior page if snapshots may need its blocks,
   * otherwise everything up to the next such page.
   */
  public long assignedAtOnce(long first, long end) {
    if (keeper.isEmpty()) {
      return end;
    }
    long extent = first >>> EXTENT_SHIFT;
    if (mayBeKept(extent)) {
      return Math.min(end, firstExtentOf(midOf(extent) + 1) << EXTENT_SHIFT);
    }
    do {
      extent = nextExtentAbove(0, firstExtentOf(midOf(extent) + 1));
    } while (extent >= 0 && extent << EXTENT_SHIFT < end && !mayBeKept(extent));
    return extent < 0 ? end : Math.min(end, firstExtentOf(midOf(extent)) << EXTENT_SHIFT);
  }

  /** Whether snapshots may need blocks under this extent's interior page. */
  public boolean mayBeKept(long extent) {
    return !keeper.isEmpty()
        && (mid(extent) != null
            || buffered.midVersion(extent) != Version.NONE
            || RangeAssignment.mustDescendIntoMid(keeper, midWord(extent)));
  }

  void reclaimSubtree(boolean leaf, long number, long word) {
    if (NodeWord.isNode(word)) {
      mappedBlocks -= NodeWord.mappedBlocks(word);
      count.restart();
      long name = Address.of(snapshot, number);
      cache.store().reclaim(new DeadNode(replica, leaf, sealed, name, word));
    }
  }

  /** Makes one block of a dirty leaf a tombstone, or unmapped for version 0. */
  void clear(Keeper to, Leaf leaf, int i, long version) {
    boolean retained = retainInSnapshot(to, leaf, i, version);
    if (leaf.page(i) != 0) {
      mappedBlocks--;
    }
    releaseBlock(leaf, i, retained);
    leaf.set(i, version, 0, 0);
  }

  /**
   * Marks an index page dirty if it is stored at this location. The caller has pinned it, if it
   * exists.
   *
   * @param above whether it is an interior page
   * @param number within its level
   * @return whether it is stored there
   */
  public boolean rewriteIfAt(boolean above, long number, long place, int offsetBytes) {
    Node node = nodeAt(above, number, place, offsetBytes);
    if (node != null) {
      cache.markDirty(node);
    }
    return node != null;
  }

  /** Like {@link #rewriteIfAt}, without marking the page. */
  public boolean isAt(boolean above, long number, long place, int offsetBytes) {
    return nodeAt(above, number, place, offsetBytes) != null;
  }

  private Node nodeAt(boolean above, long number, long place, int offsetBytes) {
    long extent = above ? firstExtentOf(number) : number;
    InteriorPage mid = mid(extent);
    Node node = above || mid == null ? mid : mid.leaf(indexInMid(extent));
    boolean there =
        node != null
            && node.isLeaf() != above
            && NodeWord.pageNumber(node.word()) == place
            && NodeWord.offsetBytes(node.word()) == offsetBytes;
    return there ? node : null;
  }

  /** Releases all blocks and index pages of a deleted replica or snapshot. */
  public void drop() {
    if (snapshot == 0) {
      buffer.drop();
    }
    // Each root is released before the next one adds to the reclamation queue.
    while (!shards.isEmpty()) {
      new ShardRelease(this, cache).release(shards.pollFirstEntry().getValue());
    }
    heapBytes = -1;
    count.restart();
    mappedBlocks = 0;
  }
}
