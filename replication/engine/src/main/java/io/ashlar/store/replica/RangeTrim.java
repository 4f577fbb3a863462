package io.ashlar.store.replica;

import static io.ashlar.model.Blocks.EXTENT_SHIFT;

import io.ashlar.model.Version;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.map.Hold;
import io.ashlar.store.map.MapCache;
import io.ashlar.store.map.MapCache.Need;
import io.ashlar.store.map.VolumeMap;
import java.util.ArrayList;
import java.util.List;

/**
 * A trim: writes tombstones over all older blocks of a range. Fully covered index pages are not
 * loaded unless they may hold newer or snapshotted blocks; those are processed incrementally.
 * Invariant: no later operation overtakes any part of it. Loop thread only.
 */
public final class RangeTrim {
  /** Interior pages searched for newer blocks in one step. */
  private static final int SEARCHED_PAGES_MAX = 2;

  private final OpenReplica replica;
  private final ReplicaIo io;
  private final MapCache cache;
  private final VolumeMap map;
  private final long end;
  private final long version;
  private final ReplicaStore.Callback done;
  private final List<Hold> holds = new ArrayList<>();
  private final OperationSequencer.Slot slot;
  private List<VolumeMap.Range> searched = List.of();
  private long first;
  private long partEnd;
  private int outstanding;
  private boolean failed;

  public RangeTrim(
      OpenReplica replica,
      ReplicaIo io,
      long first,
      long end,
      long version,
      ReplicaStore.Callback done) {
    this.replica = replica;
    this.io = io;
    this.cache = io.cache();
    this.map = replica.content().map();
    this.first = first;
    this.end = end;
    this.version = version;
    this.done = done;
    this.slot = replica.pins().enqueue();
  }

  public void start() {
    searched = map.maybeAbove(first, end, version - 1);
    partEnd = end;
    if (searched.size() > SEARCHED_PAGES_MAX) {
      partEnd = searched.get(SEARCHED_PAGES_MAX).first();
      searched = searched.subList(0, SEARCHED_PAGES_MAX);
    }
    partEnd = map.assignedAtOnce(first, partEnd);
    outstanding = searched.size() + 1;
    for (VolumeMap.Range part : searched) {
      cache.hold(map, part.first(), part.end(), Need.READ, Version.NONE, this::held);
    }
    cache.hold(
        map,
        first,
        partEnd,
        Need.ASSIGN,
        version,
        map.mayBeKept(first >>> EXTENT_SHIFT)
            ? hold ->
                replica.pins().holdNewestSnapshot(hold, first, partEnd, Need.ASSIGN, this::held)
            : this::held);
  }

  private void held(Hold hold) {
    if (hold == null) {
      failed = true;
    } else {
      holds.add(hold);
    }
    if (--outstanding == 0) {
      slot.ready(this::appendPart);
    }
  }

  private boolean appendPart() {
    if (failed) {
      holds.forEach(Hold::release);
      io.appendEntries(replica, List.of(), null, done);
      return true;
    }
    if (!searched.containsAll(map.maybeAbove(first, partEnd, version - 1))) {
      holds.forEach(Hold::release); // a newer write was applied meanwhile
      holds.clear();
      start();
      return false;
    }
    List<LogEntry> entries = replica.rangeEntries(first, partEnd, version);
    boolean last = partEnd == end;
    io.appendEntries(replica, entries, Hold.of(holds), last ? done : ignored -> {});
    if (!last) {
      holds.clear();
      first = partEnd;
      start(); // a part that failed makes the last one fail too
    }
    return last;
  }
}
