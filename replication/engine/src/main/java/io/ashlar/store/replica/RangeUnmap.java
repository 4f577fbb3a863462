package io.ashlar.store.replica;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;
import static io.ashlar.model.Blocks.EXTENT_SHIFT;

import io.ashlar.model.Address;
import io.ashlar.model.Version;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.format.EntryKind;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.map.Hold;
import io.ashlar.store.map.MapCache.Need;
import io.ashlar.store.map.VolumeMap;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Unmaps a range of one block map incrementally, in bounded memory. No other operation may touch
 * the range meanwhile. Loop thread only.
 */
public final class RangeUnmap {
  /** Bounds how long a step delays other operations. */
  private static final int LEAVES_AT_ONCE = 16;

  /** The interior pages that a merge works on at once. Their entries share batches. */
  private static final int MERGE_LANES = 4;

  private final OpenReplica replica;
  private final ReplicaIo io;
  private final VolumeMap map;
  private final boolean discard;
  private final long end;
  private final ReplicaStore.Callback done;
  private long first;
  private int lanes;
  private ReplicaStore.Result outcome = ReplicaStore.Result.OK;

  /**
   * @param discard discard the data instead of passing it to older snapshots
   */
  public RangeUnmap(
      OpenReplica replica,
      ReplicaIo io,
      VolumeMap map,
      boolean discard,
      long first,
      long end,
      ReplicaStore.Callback done) {
    this.replica = replica;
    this.io = io;
    this.map = map;
    this.discard = discard;
    this.first = first;
    this.end = end;
    this.done = done;
  }

  public void start() {
    lanes = discard ? 1 : MERGE_LANES;
    for (int i = lanes; i > 0; i--) {
      nextPage();
    }
  }

  private void nextPage() {
    long extent = first < end ? map.nextExtentAbove(Version.NONE, first >>> EXTENT_SHIFT) : -1;
    if (extent < 0 || extent << EXTENT_SHIFT >= end) {
      io.completeLater(this::laneEnded);
      return;
    }
    long from = Math.max(first, extent << EXTENT_SHIFT);
    first = pageEnd(from);
    if (discard || map.wholeTombstones(extent) > 0) {
      unmap(from, first, Hold.of(List.of()));
    } else {
      merge(from);
    }
  }

  private long pageEnd(long block) {
    return Math.min(
        end, VolumeMap.firstExtentOf(VolumeMap.midOf(block >>> EXTENT_SHIFT) + 1) << EXTENT_SHIFT);
  }

  private void laneEnded(ReplicaStore.Result result) {
    outcome = result == ReplicaStore.Result.OK ? outcome : result;
    if (--lanes == 0) {
      done.done(outcome);
    }
  }

  /** Steps over the next leaves that exist, however far apart they are in their interior page. */
  private void merge(long from) {
    io.cache()
        .holdMid(
            map,
            VolumeMap.midOf(from >>> EXTENT_SHIFT),
            page -> {
              if (page == null) {
                io.completeLater(this::laneEnded);
                return;
              }
              long[] blocks =
                  LongStream.range(from >>> EXTENT_SHIFT, pageEnd(from) >>> EXTENT_SHIFT)
                      .filter(extent -> map.extentVersion(extent) != Version.NONE)
                      .limit(LEAVES_AT_ONCE)
                      .map(extent -> extent << EXTENT_SHIFT)
                      .toArray();
              long until =
                  blocks.length < LEAVES_AT_ONCE
                      ? pageEnd(from)
                      : blocks[blocks.length - 1] + EXTENT_BLOCKS;
              holdReceivers(blocks, page, all -> unmap(from, until, all));
            });
  }

  /** Otherwise applying the entry would read the older snapshot's leaves on the loop. */
  private void holdReceivers(long[] blocks, Hold page, Consumer<Hold> then) {
    SnapshotChain.Layer older = replica.content().snapshots().newestBelow(map.snapshot());
    if (older == null || blocks.length == 0) {
      then.accept(page);
      return;
    }
    List<Hold> holds = new ArrayList<>(List.of(page));
    for (long block : blocks) {
      io.cache()
          .hold(
              older.map,
              block,
              block + 1,
              Need.READ,
              Version.NONE,
              hold -> {
                holds.add(
                    hold == null ? Hold.of(List.of()) : hold); // the append reports a failed disk
                if (holds.size() > blocks.length) {
                  then.accept(Hold.of(holds));
                }
              });
    }
  }

  private void unmap(long from, long until, Hold others) {
    replica
        .pins()
        .hold(
            Address.of(map.snapshot(), from),
            Address.of(map.snapshot(), until),
            Need.ASSIGN,
            hold -> append(from, until, hold == null ? null : Hold.of(List.of(hold, others))));
  }

  private void append(long from, long until, Hold hold) {
    int number = replica.content().number();
    long address = Address.of(map.snapshot(), from);
    LogEntry entry =
        discard
            ? LogEntry.discard(number, address, until - from)
            : LogEntry.range(EntryKind.UNMAPPED, number, address, until - from, Version.NONE);
    io.appendEntries(
        replica,
        List.of(entry),
        hold,
        result -> {
          if (result != ReplicaStore.Result.OK) {
            laneEnded(result);
          } else if (until < pageEnd(from)) {
            merge(until);
          } else {
            nextPage();
          }
        });
  }
}
