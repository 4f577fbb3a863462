package io.ashlar.store.engine;

import org.junit.jupiter.api.Test;

/** Processes end while they still make one state of what they found on their disks. */
class PoolInterruptedTest {
  @Test
  void nothingIsLost() {
    for (long seed = 0; seed < 8; seed++) {
      PoolRun.runInterrupted(seed, 12);
    }
  }

  @Test
  void norOfSnapshots() {
    for (long seed = 0; seed < 8; seed++) {
      PoolSnapshotLives.runInterrupted(seed);
    }
  }
}
