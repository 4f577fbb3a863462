package io.ashlar.store;

import io.ashlar.block.BlockSeal;

/** What a block map keeps of a log entry, besides its location. */
public interface MappedBlock {
  long block();

  long version();

  int crc();

  /** Null for a raw block. */
  BlockSeal seal();
}
