package io.ashlar.store.engine;

import static io.ashlar.store.ReplicaStore.Result.OK;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockKind;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.format.Format;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A full disk keeps working when its checkpoint record spans several segments. */
final class CheckpointReserveTest {
  /** Trimming this range adds about half a segment to the record: 23 bytes per 4 GiB. */
  private static final long TRIM_BLOCKS = 2800L << 20;

  private static final int TRIMS = 7;
  private static final int RUN = 8;

  private long version;

  @Test
  void aFullDiskAcceptsOverwritesAndADeletion() {
    StoreFixture fixture = new StoreFixture(7, 48).format().open();
    ReplicaStore wide = fixture.create("wide");
    for (int i = 0; i < TRIMS; i++) {
      assertThat(fixture.trim(wide, i * TRIM_BLOCKS, TRIM_BLOCKS, ++version)).isEqualTo(OK);
      fixture.store.checkpoint();
      fixture.pass(100_000_000);
    }
    ReplicaStore data = fixture.create("data");
    int runs = 0;
    while (fixture.store.space().freeBytes() > 4L * RUN * Format.PAGE_BYTES) {
      write(fixture, data, runs++);
    }
    for (int i = 0; i < 2 * runs; i++) {
      write(fixture, fixture.replica("data"), fixture.rng.nextInt(runs));
      if (i == runs) {
        fixture.reopen();
      }
    }

    assertThat(fixture.store.counters().collectedBlocks()).isPositive();
    assertThat(fixture.delete("wide")).isEqualTo(OK);
    fixture.reopen();
    assertThat(fixture.read(fixture.replica("data"), 0, runs * RUN).kinds())
        .containsOnly(BlockKind.DATA);
  }

  private void write(StoreFixture fixture, ReplicaStore replica, long run) {
    long[] versions = LongStream.generate(() -> ++version).limit(RUN).toArray();
    assertThat(fixture.write(replica, run * RUN, versions)).isEqualTo(OK);
  }
}
