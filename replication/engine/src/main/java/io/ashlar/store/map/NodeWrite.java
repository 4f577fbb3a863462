package io.ashlar.store.map;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * An index page write in flight.
 *
 * @param offsetBytes in the {@link NodeBuffer}
 * @param lengthBytes 0 for an empty page, which is not stored
 */
public record NodeWrite(
    Node node, int offsetBytes, int lengthBytes, int mappedBlocks, boolean ofCheckpoint) {

  static NodeWrite ofMemory(Node node, NodeBuffer into) {
    return of(node, null, into, false);
  }

  static NodeWrite ofCheckpoint(Node node, NodeBuffer into) {
    return of(node, node.frozen, into, true);
  }

  private static NodeWrite of(Node node, byte[] frozen, NodeBuffer into, boolean ofCheckpoint) {
    return node instanceof Leaf leaf
        ? ofLeaf(leaf, frozen, into, ofCheckpoint)
        : ofMid((InteriorPage) node, frozen, into, ofCheckpoint);
  }

  private static NodeWrite ofLeaf(Leaf leaf, byte[] frozen, NodeBuffer into, boolean ofCheckpoint) {
    int mapped = frozen == null ? leaf.mappedBlocks() : leaf.frozenMapped;
    int length;
    if (frozen != null) {
      into.bytes().put(into.end(), frozen);
      length = frozen.length;
    } else {
      length = encoded(leaf, into.bytes(), into.end());
    }
    length = into.align(length);
    return new NodeWrite(leaf, into.added(length), length, mapped, ofCheckpoint);
  }

  /** Encodes a leaf and returns its length, or 0 if it is empty. */
  static int encoded(Leaf leaf, ByteBuffer into, int at) {
    int length = PageCodec.encode(leaf, leaf.map.letGo(), into, at);
    return length == PageCodec.EMPTY_LEAF_BYTES ? 0 : length;
  }

  private static NodeWrite ofMid(
      InteriorPage mid, byte[] frozen, NodeBuffer into, boolean ofCheckpoint) {
    ByteBuffer content = frozen == null ? mid.memory : littleEndian(frozen);
    int base = frozen == null ? mid.base : 0;
    int mapped = 0;
    for (int i = 0; i < InteriorPage.LEAVES; i++) {
      mapped +=
          NodeWord.mappedBlocks(content.getLong(base + i * InteriorPage.ENTRY_BYTES + Long.BYTES));
    }
    int length = PageCodec.encode(mid, content, base, into.bytes(), into.end());
    length = into.align(length);
    return new NodeWrite(mid, into.added(length), length, mapped, ofCheckpoint);
  }

  static ByteBuffer littleEndian(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** {@link Node#name}. */
  public long name() {
    return node.name();
  }

  public boolean leaf() {
    return node.isLeaf();
  }

  public int replica() {
    return node.map.replica();
  }
}
