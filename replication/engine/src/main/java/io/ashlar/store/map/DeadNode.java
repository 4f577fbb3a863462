package io.ashlar.store.map;

import io.ashlar.store.PackedList;

/**
 * The root index page of an unreferenced subtree.
 *
 * @param replica number of its former replica
 * @param sealed whether its blocks may be encoded, and so smaller than a page
 * @param name its snapshot and its number within its level, as an {@link io.ashlar.model.Address}
 */
public record DeadNode(int replica, boolean leaf, boolean sealed, long name, long word) {
  private static final int LEAF = 1;
  private static final int SEALED = 2;
  private static final PackedList.Rows<DeadNode> ROWS =
      new PackedList.Rows<>(
          24,
          (node, row) ->
              row.putInt(0, node.replica)
                  .putInt(4, node.flags())
                  .putLong(8, node.name)
                  .putLong(16, node.word),
          row -> of(row.getInt(0), row.getInt(4), row.getLong(8), row.getLong(16)));

  /** An empty list, for the millions that deleting a large volume can leave. */
  public static PackedList<DeadNode> newList() {
    return new PackedList<>(ROWS);
  }

  public static DeadNode of(int replica, int flags, long name, long word) {
    return new DeadNode(replica, (flags & LEAF) != 0, (flags & SEALED) != 0, name, word);
  }

  /** As a checkpoint stores them. */
  public int flags() {
    return (leaf ? LEAF : 0) | (sealed ? SEALED : 0);
  }
}
