package io.ashlar.codec;

import io.ashlar.block.Codec;
import java.nio.ByteBuffer;

/**
 * A compression algorithm for single blocks. Buffers may be direct or array-backed; their positions
 * and limits are ignored and unchanged. Stateless and thread-safe.
 */
interface Compressor {
  /** The codec recorded with each block. */
  Codec codec();

  /** Upper bound of the output size, in bytes. */
  int compressedBytesMax();

  /**
   * Compresses the block at {@code from}. Incompressible data may grow.
   *
   * @param out a direct buffer of at least {@link #compressedBytesMax} bytes
   * @return the output size in bytes
   */
  int compress(ByteBuffer plain, int from, ByteBuffer out);

  /**
   * Decompresses into the 4096 bytes at {@code to}, and writes nowhere else even if the input is
   * corrupt or malicious.
   *
   * @return whether the output is exactly one block; otherwise its content is undefined
   */
  boolean decompress(ByteBuffer stored, int from, int lengthBytes, ByteBuffer out, int to);
}
