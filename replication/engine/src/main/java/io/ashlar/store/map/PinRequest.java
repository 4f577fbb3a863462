package io.ashlar.store.map;

import io.ashlar.store.map.MapCache.HoldCallback;
import io.ashlar.store.map.MapCache.Need;

/**
 * Pins the index pages of one block range, loading or creating them top down. Invariant: the
 * callback runs once, when all of them are cached at the same time or the disk has failed. Loop
 * thread only.
 */
final class PinRequest {

  private final PageLoader loader;
  private final ResidentPages resident;
  private final VolumeMap map;
  private final long firstBlock;
  private final long endBlock;
  private final Need need;
  private final long version;
  private final HoldCallback done;
  private final Hold hold = new Hold();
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
    MapWalk.over(firstBlock, endBlock, (from, until) -> pinInterior(from, until, false));
    if (--missing == 0) {
      MapWalk.over(firstBlock, endBlock, (from, until) -> pinInterior(from, until, true));
      done.done(hold);
    }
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
      if (NodeWord.isNode(map.midWord(extent))) {
        load(false, extent >>> InteriorPage.LEAVES_SHIFT, map.midWord(extent));
        return;
      }
      if (need == Need.READ || need == Need.ABOVE || !create) {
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
      if (NodeWord.isNode(word)) {
        load(true, extent, word);
        return;
      }
      if (need == Need.READ || !create) {
        return;
      }
      leaf = loader.loadLeaf(map, extent);
    }
    resident.touch(leaf);
    hold.add(leaf);
  }

  private void load(boolean leaf, long number, long word) {
    missing++;
    loader.load(new PageKey(map, leaf, number), word, this);
  }
}
