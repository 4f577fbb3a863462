package io.ashlar.store.replica;

import static io.ashlar.model.Blocks.EXTENT_SHIFT;

import io.ashlar.model.Address;
import io.ashlar.model.Version;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.format.EntryKind;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.map.Hold;
import io.ashlar.store.map.MapCache.Need;
import io.ashlar.store.map.VolumeMap;
import java.util.List;

/**
 * Unmaps a range of one block map incrementally, in bounded memory. No other operation may touch
 * the range meanwhile. Loop thread only.
 */
public final class RangeUnmap {
  /** Bounds how long a step delays other operations. */
  private static final int EXTENTS_AT_ONCE = 32;

  private final OpenReplica replica;
  private final ReplicaIo io;
  private final VolumeMap map;
  private final boolean discard;
  private final long end;
  private final ReplicaStore.Callback done;
  private long first;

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
    long extent = map.nextExtentAbove(Version.NONE, first >>> EXTENT_SHIFT);
    if (extent < 0 || extent << EXTENT_SHIFT >= end) {
      io.completeLater(done);
      return;
    }
    long from = Math.max(first, extent << EXTENT_SHIFT);
    long nodeEnd = VolumeMap.firstExtentOf(VolumeMap.midOf(extent) + 1);
    long extentsEnd = discard ? nodeEnd : Math.min(nodeEnd, extent + EXTENTS_AT_ONCE);
    long until = Math.min(end, extentsEnd << EXTENT_SHIFT);
    first = until;
    replica
        .pins()
        .hold(
            Address.of(map.snapshot(), from),
            Address.of(map.snapshot(), until),
            Need.ASSIGN,
            hold -> append(from, until, hold));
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
          if (result == ReplicaStore.Result.OK) {
            start();
          } else {
            done.done(result);
          }
        });
  }
}
