package io.ashlar.sim;

import static io.ashlar.model.Blocks.BLOCK_BYTES;

import io.ashlar.block.Payload;
import io.ashlar.block.PayloadPool;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * A pool that counts what is out, and spoils what comes back so that a use after the last release
 * shows. Memory is used again: to take it anew each time was most of what runs waited for.
 */
public final class SimPool implements PayloadPool {
  private static final byte SPOILT = 0x5A;

  /** By length in blocks. */
  private final Map<Integer, Deque<byte[]>> free = new HashMap<>();

  private long outstanding;

  @Override
  public Payload lease(int lengthBytes) {
    int blocks = Math.ceilDiv(lengthBytes, BLOCK_BYTES);
    Deque<byte[]> alike = free.computeIfAbsent(blocks, absent -> new ArrayDeque<>());
    byte[] bytes = alike.isEmpty() ? spoilt(blocks * BLOCK_BYTES) : alike.pop();
    outstanding++;
    return Payload.of(
        ByteBuffer.wrap(bytes),
        lengthBytes,
        memory -> {
          outstanding--;
          Arrays.fill(bytes, 0, lengthBytes, SPOILT);
          alike.push(bytes);
        });
  }

  private static byte[] spoilt(int lengthBytes) {
    byte[] bytes = new byte[lengthBytes];
    Arrays.fill(bytes, SPOILT);
    return bytes;
  }

  public long outstanding() {
    return outstanding;
  }
}
