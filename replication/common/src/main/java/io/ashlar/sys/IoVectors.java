package io.ashlar.sys;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Pieces of memory for one gathering write (struct iovec of readv(2)). Reused by one thread; it
 * borrows the memory it names until the write returns.
 */
public final class IoVectors {
  private static final int VECTOR_BYTES = 16;

  private final ByteBuffer table;
  private final long address;
  private int count;

  /** For up to two pieces. */
  public IoVectors() {
    this(2);
  }

  private IoVectors(int capacity) {
    table = ByteBuffer.allocateDirect(VECTOR_BYTES * capacity).order(ByteOrder.nativeOrder());
    address = DirectMemory.addressOf(table);
  }

  /**
   * @param reusable filled and returned if it is large enough; may be null
   */
  static IoVectors of(ByteBuffer[] parts, IoVectors reusable) {
    boolean fits = reusable != null && reusable.table.capacity() >= parts.length * VECTOR_BYTES;
    IoVectors vectors = fits ? reusable.clear() : new IoVectors(parts.length);
    for (ByteBuffer part : parts) {
      vectors.add(DirectMemory.addressOf(part) + part.position(), part.remaining());
    }
    return vectors;
  }

  public IoVectors clear() {
    count = 0;
    return this;
  }

  public IoVectors add(long pieceAddress, long lengthBytes) {
    table.putLong(count * VECTOR_BYTES, pieceAddress);
    table.putLong(count * VECTOR_BYTES + 8, lengthBytes);
    count++;
    return this;
  }

  long address() {
    return address;
  }

  int count() {
    return count;
  }
}
