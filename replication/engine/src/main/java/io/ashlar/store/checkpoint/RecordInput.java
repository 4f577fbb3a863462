package io.ashlar.store.checkpoint;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Supplier;

/** Reads little-endian numbers across the pieces of a checkpoint record, holding one at a time. */
final class RecordInput {
  private final Supplier<ByteBuffer> pieces;
  private ByteBuffer window = ByteBuffer.allocate(0);
  private int remaining;

  RecordInput(int lengthBytes, Supplier<ByteBuffer> pieces) {
    this.remaining = lengthBytes;
    this.pieces = pieces;
  }

  int remaining() {
    return remaining;
  }

  byte get() {
    return next(Byte.BYTES).get();
  }

  short getShort() {
    return next(Short.BYTES).getShort();
  }

  int getInt() {
    return next(Integer.BYTES).getInt();
  }

  long getLong() {
    return next(Long.BYTES).getLong();
  }

  ByteBuffer bytes(int count) {
    byte[] bytes = new byte[count];
    next(count).get(bytes);
    return ByteBuffer.wrap(bytes);
  }

  private ByteBuffer next(int bytes) {
    if (bytes > remaining) {
      throw new BufferUnderflowException();
    }
    remaining -= bytes;
    while (window.remaining() < bytes) {
      ByteBuffer piece = pieces.get();
      window =
          ByteBuffer.allocate(window.remaining() + piece.remaining())
              .order(ByteOrder.LITTLE_ENDIAN)
              .put(window)
              .put(piece)
              .flip();
    }
    return window;
  }
}
