package io.ashlar.store.gc;

import io.ashlar.model.Version;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.map.Hold;
import io.ashlar.store.map.MapCache;
import io.ashlar.store.map.MapUpdate;
import io.ashlar.store.map.Place;
import io.ashlar.store.map.Steps;
import io.ashlar.store.map.UpdateBuffer;
import io.ashlar.store.map.VolumeMap;
import io.ashlar.store.replica.ReplicaContent;
import io.ashlar.store.segment.Segments;
import java.util.Iterator;
import java.util.List;

/**
 * Settles the buffered moves that the volume's merged leaves did not take. Each goes to the
 * snapshot that holds its block, or is discarded. A block that the search misses stays at its old
 * location, and keeps that segment live (I19). Single use; loop thread only.
 */
final class SnapshotMoves {
  private static final int LANES = 8;

  private final MapCache cache;
  private final Segments segments;
  private final boolean exhaustive;
  private final ReplicaContent content;
  private final UpdateBuffer buffer;
  private final Iterator<MapUpdate> moves;
  private final Runnable done;
  private int lanes;

  /**
   * @param exhaustive needed for recovered moves: the last process may have merged them, and reused
   *     the old location for a checkpoint
   * @param done does not run if the disk fails
   */
  SnapshotMoves(
      MapCache cache,
      Segments segments,
      ReplicaContent content,
      List<MapUpdate> moves,
      boolean exhaustive,
      Runnable done) {
    this.cache = cache;
    this.segments = segments;
    this.exhaustive = exhaustive;
    this.content = content;
    this.buffer = content.map().buffer();
    this.moves = moves.iterator();
    this.done = done;
  }

  void start(boolean gently) {
    lanes = gently ? 1 : LANES;
    for (int i = lanes; i > 0; i--) {
      new Lane().start();
    }
  }

  /** Each step looks in one map. */
  private final class Lane extends Steps {
    private MapUpdate move;

    /** Null between two moves. */
    private SnapshotSearch search;

    @Override
    protected boolean step() {
      if (search == null) {
        return takeMove();
      }
      VolumeMap map = search.next();
      if (map != null) {
        cache.hold(
            map,
            move.block(),
            move.block() + 1,
            MapCache.Need.MERGE,
            Version.NONE,
            hold -> check(map, hold));
        return true;
      }
      if (!exhaustive && content.snapshots().hasAnySince(move.version())) {
        segments.markMoveLapsed(Place.pageNumber(move.place()));
      }
      buffer.discard(move);
      search = null;
      stepped();
      return true;
    }

    private boolean takeMove() {
      if (!moves.hasNext()) {
        if (--lanes == 0) {
          done.run();
        }
        return false;
      }
      move = moves.next();
      LogEntry entry =
          LogEntry.data(content.number(), move.block(), move.version(), move.crc(), null);
      search = new SnapshotSearch(content.snapshots(), entry, exhaustive);
      if (content.map().isHere(move.block(), move.block() + 1)) {
        search.notIn(content.map());
      }
      stepped();
      return true;
    }

    private void check(VolumeMap map, Hold hold) {
      if (hold == null) {
        return;
      }
      if (buffer.mergeMove(move, map)) {
        search = null;
      } else {
        search.notIn(map);
      }
      hold.release();
      stepped();
    }
  }
}
