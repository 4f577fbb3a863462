package io.ashlar.codec;

import static io.ashlar.model.Blocks.BLOCK_BYTES;

import io.ashlar.block.Codec;
import io.ashlar.block.Payload;
import java.nio.ByteBuffer;

/**
 * An offloaded compression task and its result. The loop creates and releases it; the offload
 * thread runs it once. The input is not modified, since the front-end may resend it.
 */
public final class ShrunkBlocks implements Runnable {
  private final AdaptiveCompressor compressor;
  private final Payload plain;
  private final ByteBuffer from;

  /** Has each block that became smaller where it would be if none had. */
  private final Payload room;

  private final ByteBuffer to;
  private final int[] storedBytes;

  /**
   * @param plain whole blocks; one more count of it is held until the release
   * @param room as large; taken over
   */
  ShrunkBlocks(AdaptiveCompressor compressor, Payload plain, Payload room) {
    this.compressor = compressor;
    this.plain = plain.retain();
    this.from = plain.view();
    this.room = room;
    this.to = room.view();
    this.storedBytes = new int[plain.lengthBytes() / BLOCK_BYTES];
  }

  @Override
  public void run() {
    for (int i = 0; i < storedBytes.length; i++) {
      int at = i * BLOCK_BYTES;
      storedBytes[i] = compressor.compress(from, at);
      if (storedBytes[i] < BLOCK_BYTES) {
        to.put(at, compressor.compressed(), 0, storedBytes[i]);
      }
    }
  }

  Codec codec() {
    return compressor.codec();
  }

  /** 4096 if the block did not become smaller. */
  int storedBytes(int index) {
    return storedBytes[index];
  }

  /** Has the block at its place, if it became smaller. */
  ByteBuffer bytes() {
    return to;
  }

  public void release() {
    plain.release();
    room.release();
  }
}
