package io.ashlar.store.map;

import java.nio.ByteBuffer;

/** Packs encoded index pages for one batch into borrowed memory. Loop thread only. */
public final class NodeBuffer {
  private final ByteBuffer bytes;
  private final int nodesMax;
  private final int alignment;
  private int nodes;
  private int end;

  /**
   * @param bytes little-endian
   */
  public NodeBuffer(ByteBuffer bytes, int nodesMax) {
    this(bytes, nodesMax, NodeWord.UNIT_BYTES);
  }

  /**
   * @param alignment see {@link NodeWord#alignment}
   */
  public NodeBuffer(ByteBuffer bytes, int nodesMax, int alignment) {
    this.alignment = alignment;
    this.bytes = bytes;
    this.nodesMax = nodesMax;
  }

  /** Bytes used so far. */
  public int end() {
    return end;
  }

  boolean hasRoom(int lengthBytes) {
    return nodes < nodesMax && end + lengthBytes <= bytes.capacity();
  }

  ByteBuffer bytes() {
    return bytes;
  }

  /** Pads the page that was just encoded, and returns its new length. */
  int align(int lengthBytes) {
    return lengthBytes % alignment == 0
        ? lengthBytes
        : PageCodec.pad(bytes, end, end + lengthBytes, alignment);
  }

  /** Accounts for an encoded page and returns its offset. */
  int added(int lengthBytes) {
    int at = end;
    end += lengthBytes;
    nodes++;
    return at;
  }
}
