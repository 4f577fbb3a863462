package io.ashlar.store.map;

import static io.ashlar.model.Invariants.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Tracks dirty index pages and writes them out, oldest first or all at once for a checkpoint.
 * Invariant: a page that a checkpoint has yet to write is copied before it changes. Loop thread
 * only.
 */
final class DirtyPages {
  /** Bounds the heap for the copies of pages that change during a checkpoint. */
  private static final long IMAGE_BYTES_MAX = 4 << 20;

  private final NodeStore store;
  private final CacheBudget share;
  private final ReplayCost replay;
  private final BufferBudget buffer;
  private CacheBudget budget;
  private boolean large;

  /** Set during changes that a replay would leave in the buffer. */
  private boolean outsideReplay;

  private final PageList dirtyLeaves = new PageList(PageList.DIRTY);
  private final PageList dirtyMids = new PageList(PageList.DIRTY);
  private Optional<FrozenMaps> checkpoint = Optional.empty();
  private int leavesCleaned;

  /** Interior pages with a dirty leaf. They cannot be evicted, and a checkpoint writes them. */
  private int parents;

  DirtyPages(NodeStore store, CacheBudget share, ReplayCost replay, BufferBudget buffer) {
    this.buffer = buffer;
    this.store = store;
    this.share = share;
    this.replay = replay;
    this.budget = share.forDirtyPages();
  }

  void useLargeReserve() {
    if (!large) {
      large = true;
      budget = share.forDirtyPagesOfLargeDisk();
    }
  }

  /** The size of the dirty leaves' slots. */
  long leafBytes() {
    return dirtyLeaves.bytes();
  }

  /** Returns the previous setting. */
  boolean setOutsideReplay(boolean outside) {
    boolean before = outsideReplay;
    outsideReplay = outside;
    return before;
  }

  long dirtyInteriorBytes() {
    return (long) Math.max(dirtyMids.size(), parents) * PageCodec.MID_BYTES_MAX;
  }

  long dirtyBytes() {
    return dirtyLeaves.bytes() * PageCodec.LEAF_BYTES_MAX_OF_SLOT / 16 + dirtyInteriorBytes();
  }

  boolean tooDirty() {
    return dirtyLeaves.bytes() > budget.leafBytesMax() / 2
        || Math.max(dirtyMids.size(), parents) > budget.midsMax()
        || (checkpoint.isPresent() && checkpoint.get().imageBytes() > IMAGE_BYTES_MAX);
  }

  /** Saves the page's content if the running checkpoint has yet to write it. */
  void preserve(Node node) {
    if (node.inCheckpoint && node.frozen == null) {
      checkpoint.orElseThrow().saveImage(node);
    }
  }

  /** Marks a page dirty. Must be called before each change. */
  void markDirty(Node node) {
    if (!outsideReplay && !buffer.isReplayExact()) {
      replay.changedInexactly(node);
    }
    if (node.missed) {
      node.missed = false;
      buffer.missed();
    }
    list(node);
  }

  private void list(Node node) {
    preserve(node);
    if (!node.dirty) {
      node.dirty = true;
      (node.isLeaf() ? dirtyLeaves : dirtyMids).add(node);
      if (node instanceof Leaf leaf && leaf.mid.dirtyLeaves++ == 0) {
        parents++;
      }
      if (buffer.isReplayExact()) {
        replay.dirtied(node);
      }
      if (replay.isTooHigh()
          || buffer.wantsCheckpoint()
          || manyDirtyLeaves()
          || areManyMids(dirtyMids.size())) {
        store.cleaningNeeded();
      }
    }
  }

  /** A fixed reserve must hold the flushed leaves too, in case a replay cannot adopt them. */
  boolean wantsCheckpoint() {
    return replay.isTooHigh()
        || buffer.wantsCheckpoint()
        || (!large && leavesCleaned > budget.leavesMax());
  }

  void markClean(Node node) {
    node.dirty = false;
    (node.isLeaf() ? dirtyLeaves : dirtyMids).remove(node);
    if (node instanceof Leaf leaf && --leaf.mid.dirtyLeaves == 0) {
      parents--;
    }
  }

  boolean needsFlush() {
    return checkpoint.isEmpty() && (manyDirtyLeaves() || areManyMids(dirtyMids.size()));
  }

  private boolean manyDirtyLeaves() {
    return dirtyLeaves.bytes() > budget.leafBytesMax() / 4 || areManyMids(parents);
  }

  private boolean areManyMids(int count) {
    return count > budget.midsMax() / 4 * 3;
  }

  List<NodeWrite> takeToFlush(NodeBuffer into) {
    List<NodeWrite> writes = new ArrayList<>();
    if (checkpoint.isPresent()) {
      return writes; // the checkpoint writes them all
    }
    Node node = manyDirtyLeaves() ? dirtyLeaves.oldest() : null;
    while (node != null && into.hasRoom(PageCodec.LEAF_BYTES_MAX)) {
      Node next = dirtyLeaves.after(node);
      take(node, into, writes);
      node = next;
    }
    node = areManyMids(dirtyMids.size()) ? dirtyMids.oldest() : null;
    while (node != null && into.hasRoom(PageCodec.MID_BYTES_MAX)) {
      Node next = dirtyMids.after(node);
      take(node, into, writes);
      node = next;
    }
    return writes;
  }

  private void take(Node node, NodeBuffer into, List<NodeWrite> writes) {
    if (!node.writing) {
      NodeWrite write = NodeWrite.ofMemory(node, into);
      markClean(node);
      node.writing = true;
      if (buffer.isReplayExact()) {
        leavesCleaned += node.isLeaf() ? 1 : 0;
        replay.flushed(write);
      }
      writes.add(write);
    }
  }

  void written(NodeWrite write, long word) {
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
  }

  private void setWord(Node node, long word, boolean ofCheckpoint) {
    if (node instanceof Leaf leaf && !ofCheckpoint) {
      // A checkpoint patches its own image of the parent instead of dirtying it.
      list(leaf.mid);
    }
    node.setWord(word);
  }

  FrozenMaps freeze(Iterable<VolumeMap> maps, FrozenMaps.LiveTable live) {
    check(checkpoint.isEmpty(), "A checkpoint is already running");
    for (Node leaf = dirtyLeaves.oldest(); leaf != null; leaf = dirtyLeaves.after(leaf)) {
      list(((Leaf) leaf).mid);
    }
    leavesCleaned = 0;
    replay.checkpointStarted();
    buffer.checkpointStarted();
    FrozenMaps frozen = new FrozenMaps(maps, live);
    takeAll(dirtyLeaves, frozen);
    takeAll(dirtyMids, frozen);
    checkpoint = Optional.of(frozen);
    return frozen;
  }

  private void takeAll(PageList chain, FrozenMaps frozen) {
    while (chain.size() > 0) {
      Node node = chain.oldest();
      check(!node.writing, "Checkpoint started during an index page write");
      markClean(node);
      node.inCheckpoint = true;
      frozen.add(node);
    }
  }

  void thawed() {
    buffer.checkpointDurable();
    checkpoint = Optional.empty();
  }

  /** Moves a leaf to a wide slot, keeping the byte count of the dirty list right. */
  void widen(Leaf leaf, SlabAllocator wideSlots) {
    if (leaf.dirty) {
      dirtyLeaves.remove(leaf);
    }
    leaf.widen(wideSlots);
    if (leaf.dirty) {
      dirtyLeaves.add(leaf);
    }
  }
}
