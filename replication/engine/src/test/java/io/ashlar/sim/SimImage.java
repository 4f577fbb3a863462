package io.ashlar.sim;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The bytes of a disk at one moment. Memory is taken in chunks when they are first written, and
 * copies share their chunks until one of them changes it: runs copy whole disks all the time.
 */
final class SimImage {
  private static final int CHUNK_BYTES = 32 << 10;
  private static final byte[] ZEROS = new byte[CHUNK_BYTES];

  private final byte[][] chunks;

  /** Whether no other image may have the chunk. */
  private final boolean[] own;

  SimImage(long sizeBytes) {
    this(new byte[Math.toIntExact((sizeBytes + CHUNK_BYTES - 1) / CHUNK_BYTES)][]);
  }

  private SimImage(byte[][] chunks) {
    this.chunks = chunks;
    this.own = new boolean[chunks.length];
  }

  SimImage copy() {
    Arrays.fill(own, false);
    return new SimImage(chunks.clone());
  }

  /** Fills the buffer. */
  void read(long offset, ByteBuffer into) {
    long at = offset;
    while (into.hasRemaining()) {
      byte[] chunk = chunks[(int) (at / CHUNK_BYTES)];
      int inChunk = (int) (at % CHUNK_BYTES);
      int part = Math.min(into.remaining(), CHUNK_BYTES - inChunk);
      into.put(chunk == null ? ZEROS : chunk, inChunk, part);
      at += part;
    }
  }

  void write(long offset, byte[] from, int start, int length) {
    int done = 0;
    while (done < length) {
      int index = (int) ((offset + done) / CHUNK_BYTES);
      int inChunk = (int) ((offset + done) % CHUNK_BYTES);
      int part = Math.min(length - done, CHUNK_BYTES - inChunk);
      // Formatting zeroes the start of every segment, which would fill the tests' heap.
      if (chunks[index] == null
          && Arrays.equals(from, start + done, start + done + part, ZEROS, 0, part)) {
        done += part;
        continue;
      }
      if (!own[index]) {
        chunks[index] = chunks[index] == null ? new byte[CHUNK_BYTES] : chunks[index].clone();
        own[index] = true;
      }
      System.arraycopy(from, start + done, chunks[index], inChunk, part);
      done += part;
    }
  }
}
