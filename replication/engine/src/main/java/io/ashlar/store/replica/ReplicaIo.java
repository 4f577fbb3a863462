package io.ashlar.store.replica;

import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Callback;
import io.ashlar.store.ReplicaStore.ReadCallback;
import io.ashlar.store.StoreCounters;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.map.Hold;
import io.ashlar.store.map.MapCache;
import io.ashlar.store.schedule.IoOwner;
import java.util.List;

/** A replica's port to its disk's log. Loop thread only; callbacks never run inside the call. */
public interface ReplicaIo {
  MapCache cache();

  StoreCounters counters();

  /**
   * Appends entries without payloads. Takes ownership of the hold, which is null if the disk has
   * failed.
   */
  void appendEntries(OpenReplica replica, List<LogEntry> entries, Hold hold, Callback done);

  /** Appends blocks. Takes ownership of the hold and the run's payload. */
  void appendRun(
      OpenReplica replica, RunEntries entries, boolean reserved, Hold hold, Callback done);

  void sync(Callback done);

  void read(BlockLookup located, ReadCallback done);

  default void read(BlockLookup located, IoOwner owner, ReadCallback done) {
    read(located, done);
  }

  /** The same, within the replica's fair share of the disk. */
  default void read(OpenReplica replica, BlockLookup located, IoOwner owner, ReadCallback done) {
    read(located, owner, done);
  }

  /** Reports a read that may be part of a scan. */
  default void noteRead(OpenReplica replica, BlockLookup located) {}

  /** Completes in a later loop iteration, with FAILED if the disk has failed by then. */
  void completeLater(Callback done);

  /** Like an unreserved {@link #appendRun}, but it may use all of the disk's reserve. */
  default void appendRepair(
      OpenReplica replica, RunEntries entries, Hold hold, ReplicaStore.Callback done) {
    appendRun(replica, entries, false, hold, done);
  }
}
