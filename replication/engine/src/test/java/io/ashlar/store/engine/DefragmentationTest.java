package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.env.Disk;
import io.ashlar.model.Address;
import io.ashlar.model.Blocks;
import io.ashlar.model.Snapshot;
import io.ashlar.sim.SimJournal;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.map.VolumeMap;
import io.ashlar.store.segment.SegmentReserve;
import io.ashlar.store.segment.Segments;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.AdditionalAnswers;

final class DefragmentationTest {
  private static final int BLOCKS = 128;
  private static final int SEGMENTS = 64;

  private StoreFixture fixture;
  private ReplicaStore replica;
  private final long[] versions = new long[BLOCKS];
  private long clock = 10;

  private void open(long seed) {
    fixture = new StoreFixture(seed, SEGMENTS).format().open();
    fixture.sealing = seed % 2 == 0;
    replica = fixture.create("v");
    scatter();
  }

  private void scatter() {
    for (int i = 0; i < BLOCKS; i++) {
      int block = i * 37 % BLOCKS;
      versions[block] = ++clock;
      assertThat(fixture.write(replica, block, clock)).isEqualTo(Result.OK);
    }
  }

  private long defragmented() {
    return fixture.store.counters().defragmentedBlocks();
  }

  private long runs() {
    VolumeMap map = ((LogReplica) replica).content().map();
    map.loadNow(0, BLOCKS);
    return IntStream.range(1, BLOCKS).filter(i -> map.place(i) != map.place(i - 1) + 1).count();
  }

  @Test
  void aScanIsRewrittenInAddressOrderOnce() {
    open(1);
    assertThat(runs()).isEqualTo(BLOCKS - 1);

    for (int scan = 0; scan < 2; scan++) {
      assertThat(fixture.read(replica, 0, BLOCKS).versions()).isEqualTo(versions);
      fixture.settle();
      assertThat(defragmented()).isEqualTo(BLOCKS);
    }
    assertThat(runs()).isLessThan(BLOCKS / 16);
  }

  @Test
  void smallReadsRewriteNothing() {
    open(1);
    for (int block = 0; block < BLOCKS; block += 8) {
      fixture.read(replica, block, 8);
    }
    fixture.settle();
    assertThat(defragmented()).isZero();
  }

  @Test
  void repeatedScansStayWithinTheWearBudgetUntilItRefills() {
    open(1);
    int budget = SEGMENTS * StoreFixture.SEGMENT_BYTES / Blocks.BLOCK_BYTES / 4;
    for (int round = 0; round < 10; round++) {
      scatter();
      fixture.read(replica, 0, BLOCKS);
      fixture.pass(TimeUnit.SECONDS.toNanos(10));
    }
    long spent = defragmented();
    assertThat(spent).isBetween(budget / 2L, (long) budget);

    fixture.pass(TimeUnit.DAYS.toNanos(1));
    assertThat(defragmented()).isEqualTo(spent + BLOCKS);
  }

  @Test
  void aDiskWithoutSpareSegmentsIsNotDefragmented() {
    open(1);
    Segments segments = fixture.store.segments();
    while (segments.freeCount() > SegmentReserve.FOREGROUND.segments(segments) + 1) {
      var _ = segments.open(Long.MAX_VALUE); // as if other writers had taken them
    }
    fixture.read(replica, 0, BLOCKS);
    fixture.settle();
    assertThat(defragmented()).isZero();
  }

  @Test
  void aBlockThatWasReadWrongIsNotMoved() {
    boolean[] garbling = {false};
    fixture = new StoreFixture(1, SEGMENTS).format();
    fixture.between =
        disk -> {
          Disk spy = mock(Disk.class, AdditionalAnswers.delegatesTo(disk));
          doAnswer(
                  call -> {
                    ByteBuffer into = call.getArgument(1);
                    int at = into.position();
                    Disk.Callback done = call.getArgument(2);
                    disk.read(
                        call.getArgument(0),
                        into,
                        errno -> {
                          into.put(at, (byte) (into.get(at) ^ (garbling[0] ? 1 : 0)));
                          done.done(errno);
                        });
                    return null;
                  })
              .when(spy)
              .read(anyLong(), any(), any());
          return spy;
        };
    replica = fixture.open().create("v");
    scatter();
    fixture.read(replica, 0, BLOCKS);

    garbling[0] = true;
    fixture.settle();
    garbling[0] = false;

    assertThat(fixture.read(replica, 0, BLOCKS).kinds()).containsOnly(BlockKind.DATA);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void writesAndASnapshotDuringTheMovesSurvivePowerLossAtAnyPoint(long seed) {
    open(seed);
    long[] before = versions.clone();
    assertThat(fixture.keepSnapshots(replica, List.of(new Snapshot(1, clock))))
        .isEqualTo(Result.OK);
    fixture.sync(replica);
    SimJournal journal = fixture.medium.record();

    fixture.read(replica, 0, BLOCKS);
    // Without waiting, so that moves are logged behind writes that are not applied yet.
    for (int i = 0; i < BLOCKS / 3; i++) {
      int block = i * 29 % BLOCKS;
      versions[block] = ++clock;
      replica.applyIfNewer(fixture.data(replica, block, clock), false, _ -> {});
      fixture.step();
    }
    fixture.settle();
    fixture.sync(replica);
    int synced = journal.size();
    fixture.store.checkpoint();
    fixture.settle();
    assertThat(defragmented()).isEqualTo(BLOCKS);
    assertThat(fixture.read(replica, 0, BLOCKS).versions()).isEqualTo(versions);

    for (int point = 0; point <= journal.size(); point++) {
      StoreFixture after = new StoreFixture(seed, journal.powerLossAt(point, fixture.rng)).open();
      BlockRun current = after.read(after.replica("v"), 0, BLOCKS);
      BlockRun snapshot = after.read(after.replica("v"), Address.of(1, 0), BLOCKS);
      assertThat(current.kinds()).containsOnly(BlockKind.DATA);
      assertThat(snapshot.kinds()).containsOnly(BlockKind.DATA);
      assertThat(snapshot.versions()).isEqualTo(before);
      for (int block = 0; block < BLOCKS; block++) {
        assertThat(current.versions()[block]).isIn(before[block], versions[block]);
      }
      if (point >= synced) {
        assertThat(current.versions()).as("replayed at point %s", point).isEqualTo(versions);
      }
      after.settle();
      assertThat(after.store.segments().liveTotal()).isEqualTo(StoreProbe.liveUnits(after.store));
    }
  }
}
