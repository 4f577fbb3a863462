package io.ashlar.sim;

import io.ashlar.model.Address;
import io.ashlar.model.Version;

/** The counters of a volume after years of service. */
final class SimAge {
  private SimAge() {}

  /** Most runs cross into the reserve epochs, and the others start there. */
  static int firstEpoch(SimRng rng) {
    return Version.RESERVE_EPOCH + (rng.oneIn(4) ? rng.nextInt(100_000) : -1 - rng.nextInt(8));
  }

  /**
   * The number of the snapshot with this index, from 1. Every third one passes the highest tag, and
   * takes a tag below those of older snapshots.
   */
  static int snapshotNumber(int index) {
    int lap = index / 3;
    return lap * (Address.TAG_MAX + 1) + Address.TAG_MAX - 3 * (lap + 1) + index % 3;
  }
}
