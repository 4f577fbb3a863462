package io.ashlar.store.engine;

import static io.ashlar.store.ReplicaStore.Result.OK;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.sim.SimExtents;
import io.ashlar.sim.SimMedium;
import io.ashlar.store.WriteCause;
import io.ashlar.store.format.Format;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A pool file is written ahead of the log, and never at the cost of data (I34). */
final class PrewriteTest {
  private static final long SECOND = 1_000_000_000;
  private static final int SEGMENT_BYTES = 2 << 20;
  private static final long AHEAD_BYTES =
      (long) Prewriter.SEGMENTS_AHEAD * (SEGMENT_BYTES - Format.PAGE_BYTES);
  private static final int RUN = 16;

  private final SimExtents extents = new SimExtents();
  private long version;

  private StoreFixture newFile() {
    StoreFixture fixture = new StoreFixture(1, new SimMedium(64 << 20)).format(SEGMENT_BYTES);
    fixture.hardware = disk -> disk.preallocated(extents);
    return fixture;
  }

  private static long prewritten(StoreFixture fixture) {
    return fixture.store.counters().writtenBytes(WriteCause.PREWRITE);
  }

  private long write(StoreFixture fixture, long block, int count) {
    long first = version + 1;
    version += count;
    long[] versions = LongStream.rangeClosed(first, version).toArray();
    assertThat(fixture.write(fixture.replica("v"), block, versions)).isEqualTo(OK);
    return first;
  }

  /**
   * Returns the share of the commits that changed the file's metadata, or followed such a write.
   */
  private double commit(StoreFixture fixture, int count) {
    long before = extents.conversions();
    for (int i = 0; i < count; i++) {
      write(fixture, i % 64 * 2L, 2);
      assertThat(fixture.sync(fixture.replica("v"))).isEqualTo(OK);
    }
    return (double) (extents.conversions() - before) / count;
  }

  @Test
  void commitsFindTheirSpaceWritten() {
    StoreFixture fixture = newFile().open();
    fixture.settle();
    fixture.create("v");
    assertThat(commit(fixture, 1_000)).isLessThan(0.05);
    assertThat(prewritten(fixture)).isGreaterThan(2 * AHEAD_BYTES);
  }

  @Test
  void soDoThoseInSpaceThatTheFileHasGained() {
    StoreFixture fixture = new StoreFixture(1, new SimMedium(17 << 20)).format(1 << 20);
    fixture.hardware = disk -> disk.preallocated(extents);
    fixture.medium = fixture.medium.enlarged(64 << 20);
    fixture.open().create("v");
    commit(fixture, 1_500);
    fixture.settle();
    long firstPass = prewritten(fixture);

    fixture.store.grow(() -> {});
    fixture.settle();

    assertThat(commit(fixture, 2_500)).isLessThan(0.05);
    assertThat(prewritten(fixture) - firstPass).isGreaterThan(10 << 20);
  }

  @Test
  void anIdleFileGetsTwoSegmentsOnceEvenAcrossRestarts() {
    StoreFixture fixture = newFile().open();
    while (prewritten(fixture) == 0) {
      assertThat(fixture.step()).isTrue();
    }
    long beforeCrash = prewritten(fixture);
    fixture.crash();
    fixture.open().settle();
    fixture.store.tick();
    fixture.settle();
    assertThat(beforeCrash + prewritten(fixture)).isEqualTo(AHEAD_BYTES);

    fixture.reopen();
    fixture.settle();
    assertThat(prewritten(fixture)).isZero();
  }

  @Test
  void aBulkLoadIsNotWrittenTwice() {
    StoreFixture fixture = newFile().open();
    fixture.create("v");
    write(fixture, 0, 128);
    fixture.settle();
    long before = prewritten(fixture);
    for (int i = 0; i < 32; i++) {
      fixture.store.tick();
      write(fixture, i * 128L, 128);
    }
    assertThat(prewritten(fixture)).isEqualTo(before);

    fixture.store.tick();
    fixture.pass(SECOND);
    fixture.store.tick();
    fixture.settle();
    assertThat(prewritten(fixture) - before).isEqualTo(AHEAD_BYTES);
  }

  @Test
  void norIsADeepQueueOfDurableWrites() {
    StoreFixture fixture = newFile().open();
    fixture.create("v");
    write(fixture, 0, RUN);
    fixture.settle();
    fixture.store.tick();
    long before = prewritten(fixture);
    for (int i = 0; i < 256; i++) {
      write(fixture, (long) i * RUN, RUN);
      assertThat(fixture.sync(fixture.replica("v"))).isEqualTo(OK);
      if (i % 16 == 15) {
        fixture.store.tick();
      }
    }
    assertThat(prewritten(fixture)).isEqualTo(before);
  }

  @Test
  void aFileThatTakesDiscardsIsLeftAlone() {
    StoreFixture fixture = newFile();
    fixture.hardware = disk -> disk.preallocated(extents).discarding(1_000);
    fixture.open().create("v");
    commit(fixture, 10);
    assertThat(prewritten(fixture)).isZero();
  }

  @Test
  void anErrorEndsTheZerosAndNotTheDisk() {
    StoreFixture fixture = newFile().open();
    fixture.disk.failWrites(0, fixture.medium.sizeBytes());
    fixture.settle();
    fixture.disk.heal();
    fixture.create("v");
    commit(fixture, 10);
    assertThat(fixture.disk.failures()).isEqualTo(1);
    assertThat(prewritten(fixture)).isZero();
  }

  /** Each process takes the whole file for unwritten, so zeros land on used segments too. */
  @Test
  void flushedDataSurvivesSlowZerosAndPowerLoss() {
    for (int seed = 0; seed < 8; seed++) {
      StoreFixture fixture = new StoreFixture(seed, 24).format();
      fixture.hardware = disk -> disk.preallocated(new SimExtents()).delayingZeros(SECOND / 200);
      fixture.open().create("v");
      long[] flushed = new long[12];
      long zeros = 0;
      for (int step = 1; step <= 240; step++) {
        int run = fixture.rng.nextInt(flushed.length);
        flushed[run] = write(fixture, (long) run * RUN, RUN);
        if (step % 20 == 0) {
          fixture.sync(fixture.replica("v"));
          zeros += prewritten(fixture);
          fixture.losePower();
          expect(fixture.open(), flushed);
        }
      }
      assertThat(zeros).isGreaterThan(10L * StoreFixture.SEGMENT_BYTES);
    }
  }

  private static void expect(StoreFixture fixture, long[] versions) {
    BlockRun all = fixture.read(fixture.replica("v"), 0, versions.length * RUN);
    assertThat(all.has(BlockKind.CORRUPT)).isFalse();
    for (int run = 0; run < versions.length; run++) {
      assertThat(all.versions()[run * RUN]).isEqualTo(versions[run]);
    }
  }
}
