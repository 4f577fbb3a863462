package io.ashlar.store.engine;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Some disks that are too small; {@link StoreMain} has as many as one likes. */
final class TightRunTest {
  /** 55 once hung with segments that nobody could empty, in 135 a snapshot forgot what was lost. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 55, 135, 20_033, 20_255})
  void whatIsPromisedIsKept(long seed) {
    TightRun.run(seed, 6, 400);
  }
}
