package io.ashlar.store.engine;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Some crash loops on a nearly full disk; {@link StoreMain} runs as many as one likes. */
final class CrashLoopRunTest {
  @ParameterizedTest
  @ValueSource(longs = {2, 3})
  void writesContinueAndNothingIsLost(long seed) {
    CrashLoopRun.run(seed);
  }
}
