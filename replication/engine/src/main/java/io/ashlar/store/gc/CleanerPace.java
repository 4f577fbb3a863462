package io.ashlar.store.gc;

/**
 * How much the cleaner puts into the device's queue at once, where a commit waits behind it twice.
 * Pure.
 *
 * @param lookups index lookups in flight
 * @param blocks entries that are looked up, read and moved together
 */
record CleanerPace(int lookups, int blocks) {
  private static final int BLOCKS_MIN = 48;
  static final CleanerPace FULL = new CleanerPace(64, 240);

  /**
   * The pace beside client I/O.
   *
   * @param lag from 0 while the cleaner keeps up, to 1 when writers are about to wait for it
   */
  static CleanerPace besideClients(double lag) {
    return new CleanerPace(
        (int) Math.round(Math.pow(FULL.lookups, lag)),
        (int) (BLOCKS_MIN + lag * (FULL.blocks - BLOCKS_MIN)));
  }
}
