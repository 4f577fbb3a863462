package io.ashlar.store.engine;

import static io.ashlar.store.ReplicaStore.Result.OK;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.Address;
import io.ashlar.model.Snapshot;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.map.Place;
import io.ashlar.store.segment.Segments;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** A live block that the cleaner's shortcuts miss is neither lost nor keeps its segment (I19). */
final class CleanerShortcutsTest {
  private static final int SEGMENTS = 24;
  private static final int COLD = 1000;
  private static final int HOT_BLOCKS = 250;

  private final StoreFixture fixture = new StoreFixture(1, SEGMENTS).format().open();
  private final LogReplica replica = (LogReplica) fixture.create("v");
  private final ReplicaStore hot = fixture.create("hot");
  private final Segments segments = fixture.store.segments();
  private long version = 100;

  private long place(int snapshot) {
    replica.content().map(snapshot).loadNow(COLD, COLD + 1);
    return replica.content().map(snapshot).place(COLD);
  }

  private void churnUntil(BooleanSupplier done) {
    for (int i = 0; !done.getAsBoolean(); i++) {
      assertThat(i).as("writes").isLessThan(200 * SEGMENTS);
      assertThat(fixture.write(hot, fixture.rng.nextInt(HOT_BLOCKS), ++version)).isEqualTo(OK);
    }
  }

  private void churnUntilMoved(int snapshot) {
    long before = place(snapshot);
    churnUntil(() -> place(snapshot) != before);
    assertThat(fixture.read(replica, Address.of(snapshot, COLD), 1).versions()).containsExactly(10);
  }

  @Test
  void aBlockWithAWrongMarkIsMoved() {
    fixture.write(replica, COLD, 10);
    segments.markDead(place(0), Segments.UNITS_PER_PAGE);
    churnUntilMoved(0);
  }

  /** The volume's version then suggests that the snapshot never had the older block. */
  @Test
  void aSnapshotsBlockIsMovedAfterAResyncHasLoweredTheVersion() {
    fixture.write(replica, COLD, 10);
    fixture.keepSnapshots(replica, List.of(new Snapshot(1, 20)));
    fixture.write(replica, COLD, 30);
    assertThat(fixture.replace(replica, fixture.data(replica, COLD, 15), 100)).isEqualTo(OK);
    churnUntilMoved(1);
  }

  @Test
  void marksSurviveAGracefulRestart() {
    StoreFixture own = new StoreFixture(1, SEGMENTS);

    LogReplica volume = (LogReplica) own.format().open().create("v");
    own.write(volume, COLD, 10);
    long page = Place.pageNumber(volume.content().map(0).place(COLD));
    for (int i = 1; i <= 40; i++) {
      own.write(volume, COLD + i, 10);
    }
    own.write(volume, COLD, 11);
    own.store.park(() -> {});
    own.reopen();
    own.settle();

    Segments restored = own.store.segments();
    assertThat(restored.isKnownDead(restored.segmentOf(page), restored.pageOf((int) page)))
        .isTrue();
    assertThat(StoreProbe.liveUnits(own.store)).isEqualTo(restored.liveTotal());
  }

  @Test
  void savedMarksEndWithTheirSegmentsUse() {
    fixture.write(replica, COLD, 10);
    long page = Place.pageNumber(place(0));
    int segment = segments.segmentOf(page);
    long sequence = segments.sequence(segment);
    fixture.write(replica, COLD, 11);
    ByteBuffer saved = ByteBuffer.allocate(segments.deadMarkBytesMax());
    segments.saveDeadMarks(segment, saved);
    churnUntil(() -> segments.sequence(segment) > sequence);
    churnUntil(() -> segments.state(segment) == Segments.State.CLOSED);
    segments.trackDeadPages(1 << 20);

    segments.restoreDeadMarks(segment, sequence, saved.flip());
    assertThat(segments.hasDeadMarks(segment)).isFalse();
  }
}
