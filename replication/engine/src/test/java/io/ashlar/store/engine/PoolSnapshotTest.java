package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Some of the random runs of snapshots on several disks; {@link StoreMain} does more. */
final class PoolSnapshotTest {
  static LongStream seeds() {
    return LongStream.rangeClosed(1, 40);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("slow")
  void whatSnapshotsHoldMovesWithItsShards(long seed) {
    assertThat(PoolSnapshotRun.run(seed)).isPositive();
  }

  /**
   * 49 and 106: what was trimmed came back with its shard. 20: a disk was taken out, and left
   * operations without an answer. 10229: what a snapshot that was given up had stayed behind.
   */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 20, 49, 106, 10229})
  void whatWasPromisedOutlivesCrashesAndBrokenDisks(long seed) {
    PoolSnapshotLives.run(seed);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 14})
  void disksComeAndGoDuringAResync(long seed) {
    PoolSnapshotLives.runTroubled(seed);
  }

  /** 7: what a map had lost kept a shard on its disk for ever. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 7})
  void whatRotsIsNeverTakenForSomethingElse(long seed) {
    PoolSnapshotRun.runRotten(seed);
  }
}
