package io.ashlar.store;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Some random lives with snapshots; {@link StoreMain} does it as long as one likes. */
final class SnapshotRunTest {
  static LongStream seeds() {
    return LongStream.rangeClosed(1, 100);
  }

  /** Lives that failed once, each for a bug that was mended. */
  @ParameterizedTest
  @ValueSource(longs = {15078})
  void seedsThatFailedOncePass(long seed) {
    SnapshotRun.run(seed, 8, 200);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("slow")
  void snapshotsHoldWhatWasWrittenUpToTheirVersion(long seed) {
    SnapshotRun.run(seed, 6, 150);
  }
}
