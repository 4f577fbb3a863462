package io.ashlar.store.engine;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Some random lives with snapshots; {@link StoreMain} does it as long as one likes. */
final class SnapshotRunTest {
  static LongStream seeds() {
    return LongStream.rangeClosed(1, 100);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("slow")
  void snapshotsHoldWhatWasWrittenUpToTheirVersion(long seed) {
    SnapshotRun.run(seed, 6, 150);
  }
}
