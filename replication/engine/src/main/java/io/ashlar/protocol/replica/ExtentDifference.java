package io.ashlar.protocol.replica;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;

import io.ashlar.model.ExtentLayers;
import io.ashlar.model.ExtentLayers.Content;
import io.ashlar.model.ExtentLayers.Layer;
import io.ashlar.model.Snapshot;
import io.ashlar.model.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * The newest view of an extent, the volume or a snapshot, in which a target differs from a source.
 * Views are repaired from newest to oldest, because older ones read through newer ones, and receive
 * the blocks that those replace. Each stored block is therefore copied at most once.
 *
 * @param snapshot 0 for the volume
 * @param dataMask the blocks to fetch
 * @param holeMask the blocks that must become holes
 * @param wanted the source's content in this view
 */
record ExtentDifference(int snapshot, long dataMask, long holeMask, Content wanted) {
  /**
   * Blocks that the live stream has written are right, even if the source was described earlier.
   *
   * @param snapshots newest first
   */
  static Optional<ExtentDifference> find(
      ExtentLayers source, ExtentLayers target, List<Snapshot> snapshots, long liveFrom) {
    Content wanted = source.current();
    Content own = target.current();
    long[] withTombstones = target.layers().getFirst().versions();
    long mask = where(wanted.differences(own), i -> withTombstones[i] < liveFrom);
    int number = 0;
    for (int next = 0; mask == 0 && next < snapshots.size(); next++) {
      Snapshot snapshot = snapshots.get(next);
      number = snapshot.number();
      wanted.rewindTo(snapshot);
      own.rewindTo(snapshot);
      mask = where(wanted.differences(own), i -> own.version(i) < liveFrom);
    }
    long holes = where(mask, i -> wanted.version(i) == Version.NONE);
    return mask == 0
        ? Optional.empty()
        : Optional.of(new ExtentDifference(number, mask & ~holes, holes, wanted));
  }

  /**
   * For each view of a linked clone, the holes that no tombstone covers (I32).
   *
   * @param snapshots newest first
   */
  static List<ExtentDifference> inheritedHoles(ExtentLayers clone, List<Snapshot> snapshots) {
    List<ExtentDifference> views = new ArrayList<>();
    Content content = clone.current();
    views.add(inheritedHoles(clone, content, 0, Long.MAX_VALUE));
    for (Snapshot snapshot : snapshots) {
      content.rewindTo(snapshot);
      views.add(inheritedHoles(clone, content, snapshot.number(), snapshot.version()));
    }
    views.removeIf(it -> it.holeMask == 0);
    return views;
  }

  private static ExtentDifference inheritedHoles(
      ExtentLayers clone, Content content, int snapshot, long upTo) {
    long holes = where(-1L, i -> content.version(i) == Version.NONE);
    for (Layer layer : clone.layers()) {
      if (layer.snapshot() == 0 || (snapshot != 0 && layer.snapshot() >= snapshot)) {
        long[] versions = layer.versions();
        holes &= ~where(~layer.dataMask(), i -> versions[i] != Version.NONE && versions[i] <= upTo);
      }
    }
    return new ExtentDifference(snapshot, 0, holes, content);
  }

  /** The bits of the mask whose index passes the test. */
  static long where(long mask, IntPredicate test) {
    long kept = 0;
    for (long left = mask; left != 0; left &= left - 1) {
      kept |= test.test(Long.numberOfTrailingZeros(left)) ? Long.lowestOneBit(left) : 0;
    }
    return kept;
  }

  /**
   * For each block, a tombstone version just above the next older snapshot with data there. The
   * store then passes a removed block straight to that snapshot, instead of through each one
   * between. It is above the base, so that an interrupted attempt leaves the extent listed.
   */
  long[] tombstoneVersions(
      ExtentLayers source, List<Snapshot> snapshots, long base, long liveFrom) {
    long[] versions = new long[EXTENT_BLOCKS];
    Arrays.fill(versions, base);
    Content content = source.current();
    for (Snapshot older : snapshots) {
      if (snapshot == 0 || older.number() < snapshot) {
        content.rewindTo(older);
        Arrays.setAll(
            versions,
            i -> Math.max(versions[i], content.version(i) == Version.NONE ? 0 : older.version()));
      }
    }
    Arrays.setAll(versions, i -> Math.min(versions[i] + 1, liveFrom - 1));
    return versions;
  }
}
