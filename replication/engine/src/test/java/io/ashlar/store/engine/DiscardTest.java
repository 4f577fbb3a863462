package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.sim.SimMedium;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.StoreCounters;
import io.ashlar.store.WriteCause;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Freed segments are discarded, and never at the cost of data (I19, I34). */
final class DiscardTest {
  private static final long SECOND = 1_000_000_000;
  private static final int SEGMENT_BYTES = 1 << 20;
  private static final int RUN = 16;
  private long version;

  private static StoreFixture discarding(StoreFixture fixture, long nanosMax) {
    fixture.hardware = disk -> disk.discarding(nanosMax);
    return fixture.open();
  }

  private long write(StoreFixture fixture, String volume, long block, int count) {
    long first = version + 1;
    version += count;
    assertThat(
            fixture.write(
                fixture.replica(volume), block, LongStream.rangeClosed(first, version).toArray()))
        .isEqualTo(ReplicaStore.Result.OK);
    return first;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDeletedVolumeIsDiscardedThoughSpaceIsPlenty(boolean interleaved) {
    StoreFixture fixture =
        discarding(new StoreFixture(1, new SimMedium(64 << 20)).format(SEGMENT_BYTES), 1_000);
    fixture.create("deleted");
    fixture.create("kept");
    int runs = 256;
    for (long i = 0; i < runs; i++) {
      write(fixture, "deleted", i * RUN, RUN);
      if (interleaved) {
        write(fixture, "kept", i, 1);
      }
    }
    fixture.settle();
    long before = fixture.store.counters().discardedBytes();

    fixture.delete("deleted");
    idle(fixture, 60);

    assertThat(fixture.store.counters().discardedBytes() - before)
        .isGreaterThan(4096L * runs * RUN * 9 / 10);
    long written = fixture.disk.writtenBytes();
    idle(fixture, 120);
    assertThat(fixture.disk.writtenBytes()).as("an idle disk comes to rest").isEqualTo(written);
    fixture.losePower();
    assertThat(fixture.open().read(fixture.replica("kept"), 0, runs).kinds())
        .containsOnly(interleaved ? BlockKind.DATA : BlockKind.UNMAPPED);
  }

  private static void idle(StoreFixture fixture, int seconds) {
    for (int i = 0; i < seconds; i++) {
      fixture.pass(SECOND);
      fixture.store.tick();
    }
  }

  @Test
  void flushedDataSurvivesSlowDiscardsAndPowerLoss() {
    for (int seed = 0; seed < 8; seed++) {
      StoreFixture fixture = discarding(new StoreFixture(seed, 24).format(), SECOND / 20);
      fixture.create("v");
      long[] flushed = new long[12];
      for (int step = 1; step <= 240; step++) {
        int run = fixture.rng.nextInt(flushed.length);
        flushed[run] = write(fixture, "v", (long) run * RUN, RUN);
        if (step % 80 == 0) {
          fixture.sync(fixture.replica("v"));
          fixture.losePower();
          expect(fixture.open(), flushed);
        } else if (step % 8 == 0) {
          if (step % 64 == 0) {
            fixture.settle(); // the discards catch up with the writer
          }
          expect(fixture, flushed);
        }
      }
    }
  }

  private static void expect(StoreFixture fixture, long[] versions) {
    BlockRun all = fixture.read(fixture.replica("v"), 0, versions.length * RUN);
    assertThat(all.has(BlockKind.CORRUPT)).isFalse();
    for (int run = 0; run < versions.length; run++) {
      assertThat(all.versions()[run * RUN]).isEqualTo(versions[run]);
    }
  }

  @Test
  void discardsBackOffAfterAnErrorAndThenContinue() {
    StoreFixture fixture = discarding(new StoreFixture(1, 24).format(), 1_000);
    fixture.disk.failWrites(0, fixture.medium.sizeBytes());
    fixture.pass(10 * SECOND);
    assertThat(fixture.disk.failures()).isBetween(2L, 4L);
    fixture.disk.heal();
    fixture.create("v");
    for (int i = 0; i < 100; i++) {
      write(fixture, "v", 0, RUN);
    }
    idle(fixture, 30);
    assertThat(fixture.store.counters().discardedBytes()).isPositive();
  }

  @Test
  void theCausesAddUpToWhatTheDeviceWrote() {
    StoreFixture fixture = new StoreFixture(1, 24).format().open();
    fixture.create("v");
    for (int i = 0; i < 1_000; i++) {
      write(fixture, "v", fixture.rng.nextInt(300), 1);
    }
    fixture.settle();
    StoreCounters counters = fixture.store.counters();
    assertThat(counters.writtenBytes(WriteCause.CLIENT)).isEqualTo(1_000 * 4096L);
    assertThat(counters.writtenBytes(WriteCause.GC)).isPositive();
    assertThat(Stream.of(WriteCause.values()).mapToLong(counters::writtenBytes).sum())
        .isEqualTo(fixture.disk.writtenBytes());
  }
}
