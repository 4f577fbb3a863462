package io.ashlar.store.map;

import io.ashlar.store.map.MapCache.HoldCallback;
import io.ashlar.store.map.MapCache.Need;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Pins the index pages of one block range, loading or creating them top down, and merges the
 * buffered writes that the access must find in them. Invariant: the callback runs once, when all of
 * them are cached at the same time or the disk has failed. Loop thread only.
 */
final class PinRequest {
  private static final long[] NO_EXTENTS = {};

  private final PageLoader loader;
  private final ResidentPages resident;
  private final VolumeMap map;
  private final long firstBlock;
  private final long endBlock;
  private final Need need;
  private final long version;
  private final HoldCallback done;
  private final Hold hold = new Hold();

  /** Below one update for this many extents, the sweep rewrites only the leaves that change. */
  private static final int DENSE_EXTENTS = 8;

  private int missing;
  private boolean failed;

  PinRequest(
      PageLoader loader,
      ResidentPages resident,
      VolumeMap map,
      long firstBlock,
      long endBlock,
      Need need,
      long version,
      HoldCallback done) {
    this.loader = loader;
    this.resident = resident;
    this.map = map;
    this.firstBlock = firstBlock;
    this.endBlock = endBlock;
    this.need = need;
    this.version = version;
    this.done = done;
  }

  /** Pins cached pages and loads missing ones, repeating until all are present. */
  void advance() {
    if (loader.isStopped()) {
      fail();
      return;
    }
    missing = 1;
    if (!merge()) {
      missing--;
      return;
    }
    if (need == Need.SWEEP) {
      done.done(hold);
      return;
    }
    MapWalk.over(firstBlock, endBlock, (from, until) -> pinInterior(from, until, false));
    if (--missing == 0) {
      MapWalk.over(firstBlock, endBlock, (from, until) -> pinInterior(from, until, true));
      done.done(hold);
    }
  }

  boolean needsMerge() {
    return extentsToMerge().length > 0;
  }

  private long[] extentsToMerge() {
    if (map.buffer().isEmpty()) {
      return NO_EXTENTS;
    }
    return switch (need) {
      case RAISE, ABOVE -> NO_EXTENTS;
      // The volume's lookups read its buffered writes where they are.
      case READ -> map.snapshot() == 0 ? NO_EXTENTS : map.unmerged(firstBlock, endBlock, 0);
      case WRITE -> map.unmerged(firstBlock, endBlock, 0);
      case ASSIGN -> map.unmerged(firstBlock, endBlock, version);
      case MERGE -> updatedExtents();
      case SWEEP -> sweptExtents();
    };
  }

  private long[] updatedExtents() {
    long first = MapWalk.extent(firstBlock);
    long end = MapWalk.extent(endBlock - 1) + 1;
    return map.buffer().runsIn(first, end).stream()
        .flatMapToLong(run -> BufferView.extents(run, run.updatedExtents(), first, end))
        .toArray();
  }

  /** Rewriting all leaves keeps them adjacent on the disk, where few reads find them next time. */
  private long[] sweptExtents() {
    long[] updated = updatedExtents();
    long first = MapWalk.extent(firstBlock);
    long end = MapWalk.extent(endBlock);
    boolean dense = updated.length > 1 && (long) updated.length * DENSE_EXTENTS >= end - first;
    return dense ? LongStream.range(first, end).toArray() : updated;
  }

  /** Returns false if it waits for pages. */
  private boolean merge() {
    long[] extents = extentsToMerge();
    if (extents.length == 0) {
      return true;
    }
    List<PageKey> absent = new MergePins(loader, map.buffer(), extents).pin(hold);
    if (absent.isEmpty()) {
      map.mergeAhead(extents, need == Need.SWEEP);
      return true;
    }
    if (absent.size() > 1 && absent.getFirst().leaf()) {
      loader.readTogether(absent);
    }
    for (PageKey key : absent) {
      missing++;
      loader.load(key, key.word(), this);
    }
    return false;
  }

  void loaded() {
    if (--missing == 0 && !loader.isStopped()) {
      advance();
    }
  }

  /** Fails the request, once. */
  void fail() {
    if (!failed) {
      failed = true;
      hold.release();
      done.done(null);
    }
  }

  /**
   * Pins or starts to load the pages of a range within one interior page.
   *
   * @param create whether to create pages that do not exist yet
   */
  private void pinInterior(long from, long until, boolean create) {
    long extent = MapWalk.extent(from);
    InteriorPage mid = map.mid(extent);
    // Trimming a cached page would queue each of its leaves for reclamation.
    if (need == Need.ASSIGN
        && MapWalk.isWholeMid(from, until)
        && map.assignsWholeMid(extent, version)
        && (mid == null || resident.tryEvict(mid))) {
      return;
    }
    if (mid == null) {
      mid = (InteriorPage) loader.cached(new PageKey(map, false, VolumeMap.midOf(extent)));
    }
    if (mid == null) {
      if (NodeWord.isNode(map.midWord(extent))) {
        load(false, extent >>> InteriorPage.LEAVES_SHIFT, map.midWord(extent));
        return;
      }
      if (onlyReads() || !create) {
        return;
      }
      mid = loader.loadInterior(map, extent);
    }
    resident.touch(mid);
    hold.add(mid);
    if (need == Need.RAISE || need == Need.ABOVE) {
      return;
    }
    long block = from;
    while (block < until) {
      long end = Math.min(until, MapWalk.endOfExtent(block));
      pinLeaf(mid, block, end, create);
      block = end;
    }
  }

  private void pinLeaf(InteriorPage mid, long from, long until, boolean create) {
    long extent = MapWalk.extent(from);
    Leaf leaf = mid.leaf(VolumeMap.indexInMid(extent));
    if (leaf == null) {
      long word = mid.word(VolumeMap.indexInMid(extent));
      boolean whole = MapWalk.isWholeExtent(from, until);
      if (need == Need.ASSIGN && whole && map.assignsWholeLeaf(word)) {
        return;
      }
      if (NodeWord.isNode(word) && !resident.isCompact(new PageKey(map, true, extent))) {
        load(true, extent, word);
        return;
      }
      if (!NodeWord.isNode(word) && (onlyReads() || !create)) {
        return;
      }
      leaf = loader.loadLeaf(map, extent);
    }
    resident.touch(leaf);
    hold.add(leaf);
  }

  private boolean onlyReads() {
    return need == Need.READ || need == Need.ABOVE || need == Need.MERGE;
  }

  private void load(boolean leaf, long number, long word) {
    missing++;
    loader.load(new PageKey(map, leaf, number), word, this);
  }
}
