package io.ashlar.store.engine;

import static io.ashlar.store.map.VolumeMap.EXTENTS_IN_NODE;

import io.ashlar.model.Blocks;
import io.ashlar.model.ChangedExtents;
import io.ashlar.model.ChangedExtents.Range;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.map.NodeWord;
import io.ashlar.store.map.Shard;
import io.ashlar.store.map.Steps;
import io.ashlar.store.map.VolumeMap;
import io.ashlar.store.replica.ReplicaContent;
import io.ashlar.store.replica.ReplicaIo;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Lists one page of changed extents from the interior pages alone, with holes as ranges. Maps are
 * visited from newest to oldest, which is how blocks move, so none is missed. Loop thread only.
 */
final class ChangeScan extends Steps {
  /** Together these bound the disk reads, the CPU time and the size of a page. */
  private static final int PINS_MAX = 64;

  private static final int STEPS_MAX = 1024;
  private static final int ENTRIES_MAX = 1024;

  private final ReplicaContent content;
  private final VolumeMap volume;
  private final ReplicaIo io;
  private final long above;
  private final long end;
  private final BiConsumer<Result, ChangedExtents> done;
  private final List<Range> ranges = new ArrayList<>();

  /** The current interior page, by offset from {@link #at}. */
  private final long[] versions = new long[EXTENTS_IN_NODE];

  private final BitSet holes = new BitSet();
  private final Deque<VolumeMap> unvisited = new ArrayDeque<>();
  private long at;
  private int steps;
  private int pins;
  private int dataExtents;

  ChangeScan(
      ReplicaContent content,
      ReplicaIo io,
      long above,
      long from,
      long end,
      BiConsumer<Result, ChangedExtents> done) {
    this.content = content;
    this.volume = content.map();
    this.io = io;
    this.above = above;
    this.at = from;
    this.end = end;
    this.done = done;
  }

  /** {@link ReplicaStore#blocksNearChanges}. */
  static long blocksNearChanges(VolumeMap map, long above, long fromExtent) {
    long blocks = 0;
    for (Shard root : map.shards()) {
      for (int i = 0; i < Shard.MIDS; i++) {
        long first = VolumeMap.firstExtentOf((long) root.number() * Shard.MIDS + i);
        if (first >= fromExtent && map.midVersion(first) > above) {
          int stored = NodeWord.mappedBlocks(root.word(i));
          blocks +=
              stored > 0
                  ? stored
                  : map.mappedBlocksIn(
                      first << Blocks.EXTENT_SHIFT,
                      (first + EXTENTS_IN_NODE) << Blocks.EXTENT_SHIFT);
        }
      }
    }
    return blocks;
  }

  @Override
  protected boolean step() {
    if (!unvisited.isEmpty()) {
      visit(unvisited.poll());
      return true;
    }
    long next = volume.nextExtentAbove(above, at);
    at = next < 0 ? end : Math.min(next, end);
    if (at == end
        || ++steps > STEPS_MAX
        || pins >= PINS_MAX
        || dataExtents + ranges.size() >= ENTRIES_MAX) {
      io.completeLater(result -> done.accept(result, new ChangedExtents(ranges, at)));
      return false;
    }
    if (volume.wholeTombstones(at) > 0 && snapshotsHere().isEmpty()) {
      ChangedExtents.append(ranges, new Range(at, at + count(), volume.midVersion(at), false));
      at += count();
      stepped();
    } else {
      visit(volume);
    }
    return true;
  }

  /** The extents from {@link #at} to the end of its interior page. */
  private int count() {
    return (int) (Math.min(end, VolumeMap.firstExtentOf(VolumeMap.midOf(at) + 1)) - at);
  }

  private List<VolumeMap> snapshotsHere() {
    return content.snapshots().mapsSince(above, at);
  }

  private void visit(VolumeMap map) {
    pins++;
    io.cache()
        .holdMid(
            map,
            VolumeMap.midOf(at),
            hold -> {
              if (hold == null) {
                io.completeLater(result -> done.accept(result, null));
              } else {
                scan(map);
                hold.release();
                stepped();
              }
            });
  }

  private void scan(VolumeMap map) {
    if (map == volume) {
      holes.clear();
      for (int i = 0; i < count(); i++) {
        versions[i] = map.extentVersion(at + i);
        holes.set(i, versions[i] > above);
      }
      unvisited.addAll(snapshotsHere());
    }
    for (int i = holes.nextSetBit(0); i >= 0; i = holes.nextSetBit(i + 1)) {
      holes.set(i, !map.holdsData(at + i));
    }
    if (holes.isEmpty() || unvisited.isEmpty()) {
      unvisited.clear();
      finishPage();
    }
  }

  private void finishPage() {
    for (int i = 0; i < count(); i++) {
      if (versions[i] > above) {
        ChangedExtents.append(ranges, new Range(at + i, at + i + 1, versions[i], !holes.get(i)));
        dataExtents += holes.get(i) ? 0 : 1;
      }
    }
    at += count();
  }
}
