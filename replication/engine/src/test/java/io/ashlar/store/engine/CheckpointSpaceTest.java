package io.ashlar.store.engine;

import static io.ashlar.store.ReplicaStore.Result.OK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.env.Disk;
import io.ashlar.model.Blocks;
import io.ashlar.sim.SimEvents;
import io.ashlar.sim.SimMedium;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.format.BatchHeader;
import io.ashlar.store.format.EntryKind;
import io.ashlar.store.format.Format;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.map.VolumeMap;
import io.ashlar.store.schedule.ForwardingDisk;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A checkpoint finds its segments, whatever the cleaner or earlier processes have done. */
final class CheckpointSpaceTest {
  private static final int BLOCKS = 60;

  private final long[] versions = new long[BLOCKS];
  private long version;

  private void write(StoreFixture fixture, int blocks) {
    for (int i = 0; i < blocks; i++) {
      versions[i] = ++version;
      assertThat(fixture.write(fixture.replica("v"), i * 64L, version)).isEqualTo(OK);
    }
    assertThat(fixture.sync(fixture.replica("v"))).isEqualTo(OK);
  }

  private void checkAll(StoreFixture fixture) {
    for (int i = 0; i < BLOCKS; i++) {
      BlockRun run = fixture.read(fixture.replica("v"), i * 64L, 1);
      assertThat(run.kinds()).doesNotContain(BlockKind.CORRUPT);
      assertThat(run.versions()).containsExactly(versions[i]);
    }
  }

  /** Each process opens a segment for its checkpoint, and dies before that frees any. */
  private StoreFixture withoutFreeSegments(long seed, int overwritten) {
    StoreFixture fixture = new StoreFixture(seed, 48).format().open();
    fixture.create("v");
    write(fixture, BLOCKS);
    fixture.store.checkpoint();
    fixture.settle();
    for (int i = 1; i <= 10; i++) { // empties segments whose trims the replay needs
      fixture.trim(fixture.replica("v"), (BLOCKS - i) * 64L, 1, ++version);
      versions[BLOCKS - i] = version;
      for (int j = 0; j < 4; j++) {
        write(fixture, 1);
      }
    }
    write(fixture, overwritten);
    fixture.crash();
    fixture.open();
    for (int life = 0; fixture.store.segments().freeCount() > 0; life++) {
      assertThat(life).isLessThan(500);
      int free = fixture.store.segments().freeCount();
      fixture.store.checkpoint();
      while (fixture.store.segments().freeCount() == free) {
        assertThat(fixture.step()).isTrue();
      }
      fixture.step();
      fixture.crash();
      fixture.open();
    }
    return fixture;
  }

  /** The checkpoint reuses an emptied data segment if there is one, or else an abandoned one. */
  @ParameterizedTest
  @CsvSource({"1, 30", "2, 30", "3, 1", "4, 1"})
  void aStoreWithoutAFreeSegmentRecovers(long seed, int overwritten) {
    StoreFixture fixture = withoutFreeSegments(seed, overwritten);
    for (int steps = 1; fixture.store.segments().freeCount() == 0; steps++) {
      assertThat(steps).isLessThan(200);
      for (int i = 0; i < steps; i++) {
        fixture.step();
      }
      if (fixture.rng.oneIn(2)) {
        fixture.losePower();
      } else {
        fixture.crash();
      }
      assertThatCode(fixture::tryOpen).doesNotThrowAnyException();
    }
    checkAll(fixture);
    write(fixture, BLOCKS);
    fixture.reopen();
    checkAll(fixture);
    fixture.settle();
    assertThat(fixture.store.segments().liveTotal()).isEqualTo(StoreProbe.liveUnits(fixture.store));
  }

  private static Disk delayingIndexWrites(Disk disk, SimEvents events) {
    return new ForwardingDisk(disk) {
      @Override
      public void write(long offset, ByteBuffer from, Disk.Callback done) {
        LogEntry first = LogEntry.decode(Format.littleEndian(from), BatchHeader.entryOffset(0));
        long delay = first != null && first.kind() == EntryKind.NODE ? 20_000_000 : 0;
        super.write(offset, from, errno -> events.after(delay, () -> done.done(errno)));
      }
    };
  }

  /** Each block has a leaf and an interior page to itself, which its move dirties. */
  @Test
  void theCleanerWaitsForItsIndexPagesToBeWritten() {
    int segmentBytes = 8 << 20;
    int blocks = 3000;
    long stride = (long) VolumeMap.EXTENTS_IN_NODE * Blocks.EXTENT_BLOCKS;
    StoreFixture fixture =
        new StoreFixture(1, new SimMedium(Format.DATA_OFFSET + 16L * segmentBytes));
    fixture.between = disk -> delayingIndexWrites(disk, fixture.events);
    ReplicaStore replica = fixture.format(segmentBytes).open().create("v");
    long peak = 0;
    while (fixture.store.counters().collectedBlocks() < 1000) {
      StoreFixture.Waiter written = fixture.new Waiter();
      for (int j = 0; j < 4; j++) {
        long block = fixture.rng.nextInt(blocks) * stride;
        replica.applyIfNewer(
            fixture.data(replica, block, ++version), false, j == 3 ? written : _ -> {});
      }
      while (!written.isDone()) {
        assertThat(fixture.step()).isTrue();
        peak = Math.max(peak, fixture.store.cache().dirtyBytes());
      }
    }
    assertThat(peak).as("dirty bytes, of which one chunk causes 1.4 MiB").isLessThan(3 << 19);
  }
}
