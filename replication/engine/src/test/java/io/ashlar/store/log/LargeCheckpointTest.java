package io.ashlar.store.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import io.ashlar.budget.NodeBudget;
import io.ashlar.env.Disk;
import io.ashlar.sim.SimEvents;
import io.ashlar.sim.SimPool;
import io.ashlar.store.engine.StoreFormat;
import io.ashlar.store.format.CheckpointPiece;
import io.ashlar.store.format.Format;
import io.ashlar.store.format.Superblock;
import io.ashlar.store.map.MapCache;
import io.ashlar.store.map.NodeStore;
import io.ashlar.store.segment.Segments;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Ten volumes of a tebibyte with a hundred snapshots each, written to all over, make a record of
 * 280 MiB.
 */
final class LargeCheckpointTest {
  private static final int RECORD_BYTES = 280 << 20;
  private static final int SEGMENTS = 16;
  private static final int SEGMENT_PAGES = StoreFormat.SEGMENT_BYTES_DEFAULT / Format.PAGE_BYTES;

  private final SimEvents events = new SimEvents();
  private final SimPool pool = new SimPool();
  private final Segments segments = new Segments(SEGMENTS, SEGMENT_PAGES, Integer.MAX_VALUE);
  private final LogSequence sequence = new LogSequence(0, 0, 0);

  /** It says that it has written, and forgets. */
  private final Disk disk =
      (Disk)
          Proxy.newProxyInstance(
              Disk.class.getClassLoader(),
              new Class<?>[] {Disk.class},
              (proxy, method, arguments) -> {
                Disk.Callback done = (Disk.Callback) arguments[arguments.length - 1];
                events.after(1, () -> done.done(0));
                return null;
              });

  private IndexLog nodeLog() {
    segments.restoreFree(IntStream.range(0, SEGMENTS).boxed().toList());
    GroupCommit gate = new GroupCommit(disk, mock(GroupCommit.Host.class));
    SegmentWriter.Shared shared =
        new SegmentWriter.Shared(disk, pool, segments, gate, sequence, 1, 1);
    return new IndexLog(
        pool,
        events::after,
        segments,
        sequence,
        new SegmentWriter(shared, mock(SegmentWriter.Host.class)),
        new MapCache(mock(NodeStore.class), 1, NodeBudget.NONE),
        mock(IndexLog.Host.class));
  }

  @Test
  void itsPiecesFitIntoTheSuperblock() {
    List<CheckpointPiece> written = new ArrayList<>();
    nodeLog().write(RECORD_BYTES, 0, _ -> {}, written::addAll);
    while (events.step()) {
      // until all is written
    }

    assertThat(written.stream().mapToLong(CheckpointPiece::lengthBytes).sum())
        .isEqualTo(RECORD_BYTES);
    assertThat(written.size()).isLessThanOrEqualTo(Superblock.PIECES_MAX);
  }
}
