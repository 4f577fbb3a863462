package io.ashlar.store.pool;

/**
 * A contiguous block range with one destination.
 *
 * @param placed false if its shards are unallocated
 * @param disk null if unallocated or the disk is missing
 * @param mirror the target of a running move, or null
 */
record DiskRange(long first, long end, boolean placed, PoolDisk disk, PoolDisk mirror) {
  int count() {
    return (int) (end - first);
  }

  boolean isFollowedBy(DiskRange next) {
    return end == next.first && placed == next.placed && disk == next.disk && mirror == next.mirror;
  }

  DiskRange shifted(long blocks) {
    return new DiskRange(first + blocks, end + blocks, placed, disk, mirror);
  }

  DiskRange with(DiskRange next) {
    return new DiskRange(first, next.end, placed, disk, mirror);
  }
}
