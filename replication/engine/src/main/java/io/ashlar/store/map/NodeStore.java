package io.ashlar.store.map;

import java.nio.ByteBuffer;

/** The block map's port to the log: index page reads and space accounting. Loop thread only. */
public interface NodeStore {
  /** Receives a page's little-endian bytes, valid during the call; null after a read error. */
  interface ReadCallback {
    void done(ByteBuffer bytes);
  }

  /** Reads an index page. The callback never runs inside the call. */
  void readNode(long word, ReadCallback done);

  /** Like {@link ReadCallback}, for one of several pages. */
  interface NodeReceiver {
    void node(int index, ByteBuffer bytes);
  }

  /**
   * Reads several pages, joining those that are close on the disk. Delivers them in any order, and
   * never inside the call.
   */
  default void readNodes(long[] words, NodeReceiver receiver) {
    for (int i = 0; i < words.length; i++) {
      int index = i;
      readNode(words[i], bytes -> receiver.node(index, bytes));
    }
  }

  /** Reads several pages with blocking I/O, delivering them in any order. */
  void readNodesNow(long[] words, NodeReceiver receiver);

  /**
   * Accounts for a block that starts in this disk page.
   *
   * @param units of 16 bytes; negative when the block is released
   */
  void blockLive(int page, int units);

  /** The same on a disk of any size. */
  default void blockLive(long pageNumber, int units) {
    blockLive((int) pageNumber, units);
  }

  /** No map holds the block at this {@link Place} any more. */
  default void blockDied(long place, int units) {}

  /** Accounts for an index page. */
  void nodeLive(long word, int sign);

  /** Queues an unreferenced subtree for reclamation. */
  void reclaim(DeadNode node);

  /** Requests a flush of dirty pages ({@link MapCache#takeToClean}). */
  void cleaningNeeded();

  /** The sequence of the segment that holds this index page. */
  long sequenceOf(long word);

  /**
   * The {@link UpdateBuffer} has grown.
   *
   * @param crowded whether one of its runs should be merged before its turn
   */
  void updateBuffered(boolean crowded);

  /** Reports a corrupt index page. */
  void nodeLost(LostNode node);
}
