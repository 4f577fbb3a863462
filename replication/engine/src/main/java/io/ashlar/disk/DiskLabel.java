package io.ashlar.disk;

import io.ashlar.store.DiskIdentity;

/**
 * What a disk's superblocks say.
 *
 * @param generation grows whenever the disk is opened or takes a checkpoint, so a copy falls behind
 * @param bothIntact if not, the corrupt superblock may have been one generation newer
 */
public record DiskLabel(DiskIdentity identity, long generation, boolean bothIntact) {
  /** Whether this cannot be the disk that once had this generation. */
  public boolean isOlderThan(long seen) {
    return generation + (bothIntact ? 0 : 1) < seen;
  }
}
