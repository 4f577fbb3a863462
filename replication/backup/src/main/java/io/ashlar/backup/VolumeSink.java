package io.ashlar.backup;

import java.nio.ByteBuffer;

/**
 * Receives restored blocks, from one thread. Requests between two flushes may apply in any order.
 */
public interface VolumeSink {
  /** Borrows the buffer, which holds whole blocks. */
  void write(long firstBlock, ByteBuffer blocks);

  void zero(long firstBlock, long blocks);

  /** Returns when all earlier requests are durable. */
  void flush();
}
