package io.ashlar.store.map;

import java.nio.ByteBuffer;

/** Verifies and traverses encoded index pages without caching them. Stateless. */
public final class NodeReader {
  /** Receives a page's children. */
  public interface Visitor {
    /** A block that starts in this disk page, with its live units. */
    void block(int page, int liveUnits);

    /** The same on a disk of any size. */
    default void block(long pageNumber, int liveUnits) {
      block((int) pageNumber, liveUnits);
    }

    /** The same with the block's exact {@link Place}. */
    default void blockAt(long place, int liveUnits) {
      block(Place.pageNumber(place), liveUnits);
    }

    void node(DeadNode child);
  }

  /** The result of verifying a page. */
  public enum Finding {
    WHOLE,
    /** Intact, but lists lost blocks. */
    LOST,
    DAMAGED
  }

  private NodeReader() {}

  public static Finding check(ByteBuffer bytes, int replica, boolean leaf, long number) {
    return leaf
        ? PageCodec.checkLeaf(bytes, replica, number)
        : PageCodec.checkInterior(bytes, replica, number);
  }

  /** Returns false, without visiting anything, if the page fails verification. */
  public static boolean read(ByteBuffer bytes, DeadNode node, Visitor visitor) {
    return node.leaf()
        ? PageCodec.visitLeaf(bytes, node, visitor)
        : PageCodec.visitInterior(bytes, node, visitor);
  }
}
