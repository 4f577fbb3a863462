package io.ashlar.node.attach;

import io.ashlar.model.VolumeId;
import io.ashlar.node.mount.PageCache.DirtyLimit;
import java.util.HashMap;
import java.util.Map;

/**
 * Shares out the dirty pages that a node's volumes may have. A strict limit multiplies the writes
 * of a pod that rewrites its files, so only a volume that cannot take them gets one. Pure.
 */
final class DirtyPageLimits {
  /** Of the kernel's allowance, for all volumes together that may not write back for long. */
  private static final int PINNED_PPM_MAX = 200_000;

  private DirtyPageLimits() {}

  static Map<VolumeId, DirtyLimit> of(Map<VolumeId, Writeback> volumes) {
    long pinning = volumes.values().stream().filter(Writeback::mayPinPages).count();
    int share = (int) Math.min(DirtyLimit.LOOSE.ppm(), PINNED_PPM_MAX / Math.max(1, pinning));
    Map<VolumeId, DirtyLimit> limits = new HashMap<>();
    volumes.forEach((volume, writeback) ->
        limits.put(
            volume,
            switch (writeback) {
              case FLOWING -> DirtyLimit.LOOSE;
              case RATE_LIMITED -> new DirtyLimit(DirtyLimit.LOOSE.ppm(), true);
              case POOL_FILLING, STOPPED -> new DirtyLimit(share, true);
            }));
    return limits;
  }
}
